extension SessionSetting {
  /// The remaining settings that a PostgreSQL 15 session can change. `SHOW ALL` omits them.
  static let unlisted = withoutEffect + kept

  /// These are fixed, because other values would change query results.
  private static let kept =
    list("array_nulls=on timezone_abbreviations=Default", .fixed)
    + list("exit_on_error quote_all_identifiers transform_null_equals", .fixed, "off")
    + list("backslash_quote=safe_encoding", .choice(["safe_encoding", "on"]))

  /// These tune parts of PostgreSQL that do not exist here.
  private static let withoutEffect =
    list(switchedOn, .truth, "on") + list(switchedOff, .truth, "off") + list(valued, .text)

  /// A custom setting such as `my.tenant`, or nil if the name is not of that form.
  static func custom(_ name: String) -> SessionSetting? {
    let parts = name.asciiSmall.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count > 1, parts[0] != "aion", !parts.contains(""), name.utf8.count <= 255 else {
      return nil
    }
    return SessionSetting(name.asciiSmall, "", .text, "")
  }

  /// - Parameter words: Each is `name=default` or a bare name.
  private static func list(
    _ words: String, _ values: Values, _ standard: String = ""
  ) -> [SessionSetting] {
    words.split(whereSeparator: \.isWhitespace).map { word in
      let parts = word.split(separator: "=").map(String.init)
      return SessionSetting(parts[0], parts.count > 1 ? parts[1] : standard, values, "")
    }
  }

  private static let switchedOn = """
    check_function_bodies debug_pretty_print enable_async_append enable_bitmapscan
    enable_gathermerge enable_hashagg enable_hashjoin enable_incremental_sort
    enable_indexonlyscan enable_indexscan enable_material enable_memoize enable_mergejoin
    enable_nestloop enable_parallel_append enable_parallel_hash enable_partition_pruning
    enable_seqscan enable_sort enable_tidscan escape_string_warning geqo jit_expressions
    jit_tuple_deforming parallel_leader_participation synchronize_seqscans track_activities
    track_counts update_process_title wal_init_zero wal_recycle
    """

  private static let switchedOff = """
    allow_in_place_tablespaces allow_system_table_mods debug_print_parse debug_print_plan
    debug_print_rewritten enable_partitionwise_aggregate enable_partitionwise_join
    ignore_checksum_failure ignore_system_indexes jit_debugging_support jit_dump_bitcode
    jit_profiling_support lo_compat_privileges log_connections log_disconnections log_duration
    log_executor_stats log_lock_waits log_parser_stats log_planner_stats
    log_replication_commands log_statement_stats trace_notify trace_sort track_io_timing
    track_wal_io_timing zero_damaged_pages
    """

  private static let valued = """
    backend_flush_after=0 backtrace_functions= client_connection_check_interval=0 commit_delay=0
    commit_siblings=5 compute_query_id=auto constraint_exclusion=partition
    cpu_index_tuple_cost=0.005 cpu_operator_cost=0.0025 cpu_tuple_cost=0.01
    cursor_tuple_fraction=0.1 deadlock_timeout=1s debug_discard_caches=0
    default_statistics_target=100 default_tablespace=
    default_text_search_config=pg_catalog.simple default_toast_compression=pglz
    dynamic_library_path=$libdir effective_cache_size=4GB effective_io_concurrency=1
    force_parallel_mode=off from_collapse_limit=8 geqo_effort=5 geqo_generations=0
    geqo_pool_size=0 geqo_seed=0 geqo_selection_bias=2 geqo_threshold=12
    gin_fuzzy_search_limit=0 gin_pending_list_limit=4MB hash_mem_multiplier=2
    jit_above_cost=100000 jit_inline_above_cost=500000 jit_optimize_above_cost=500000
    join_collapse_limit=8 lc_messages=C lc_monetary=C lc_numeric=C lc_time=C
    local_preload_libraries= log_error_verbosity=default log_min_duration_sample=-1
    log_min_duration_statement=-1 log_min_error_statement=error log_min_messages=warning
    log_parameter_max_length=-1 log_parameter_max_length_on_error=0 log_statement=none
    log_statement_sample_rate=1 log_temp_files=-1 log_transaction_sample_rate=0
    logical_decoding_work_mem=64MB maintenance_io_concurrency=10 maintenance_work_mem=64MB
    max_parallel_maintenance_workers=2 max_parallel_workers=8 max_parallel_workers_per_gather=2
    max_stack_depth=2MB min_parallel_index_scan_size=512kB min_parallel_table_scan_size=8MB
    parallel_setup_cost=1000 parallel_tuple_cost=0.1 plan_cache_mode=auto post_auth_delay=0
    random_page_cost=4 recursive_worktable_factor=10 restrict_nonsystem_relation_kind=
    seq_page_cost=1 session_preload_libraries= session_replication_role=origin
    ssl_renegotiation_limit=0 stats_fetch_consistency=cache tcp_keepalives_count=0
    tcp_keepalives_idle=0 tcp_keepalives_interval=0 tcp_user_timeout=0 temp_buffers=8MB
    temp_file_limit=-1 temp_tablespaces= track_functions=none vacuum_cost_delay=0
    vacuum_cost_limit=200 vacuum_cost_page_dirty=20 vacuum_cost_page_hit=1
    vacuum_cost_page_miss=2 vacuum_failsafe_age=1600000000 vacuum_freeze_min_age=50000000
    vacuum_freeze_table_age=150000000 vacuum_multixact_failsafe_age=1600000000
    vacuum_multixact_freeze_min_age=5000000 vacuum_multixact_freeze_table_age=150000000
    wal_compression=off wal_consistency_checking= wal_sender_timeout=1min wal_skip_threshold=2MB
    work_mem=4MB xmlbinary=base64 xmloption=content
    """
}
