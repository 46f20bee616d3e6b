import AionCluster
import AionInspection
import AionLog
import AionModel
import AionOutput
import AionRPC
import AionServer
import ArgumentParser
import Logging
import UnixSignals

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// One member process of the replicated control plane.
@main
struct Aiond: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "aiond",
    abstract: "Runs one member of a cluster.",
    discussion: """
      aiond --data DIR is a cluster of one. --initial-cluster a=host:port,b=host:port,… bootstraps \
      a cluster with the other processes that are started with the same list. --join host:port \
      joins a cluster, as a learner that becomes a voter once it has caught up. --restore BACKUP \
      bootstraps a cluster of one that begins with a backup. These options have no effect on a \
      data directory that exists already: its member goes on in its cluster.

      In production, set must_exist, and fill an empty directory once with aiond bootstrap, aiond \
      join or aiond restore. The settings then never have to change. Without must_exist, an empty \
      directory still begins no cluster if backup.folder has a backup with data or a corrupt one, \
      cannot be read, or does not answer for 10 s. Every file that ends in .backup counts.

      Every setting has a flag, an environment variable (AIOND_… in capitals) and a name in the \
      file of --config. --print-config shows them with their values.

      SIGHUP reads certificates, CA, tokens and revoked certificates again. SIGTERM and SIGINT \
      answer the accepted writes and hand the leadership over, which take at most 20 heartbeats \
      each, and close the log. If the disk hangs, the process exits five seconds later.

      A start with a long log takes little more memory than the state. Meanwhile the health \
      endpoints answer, and the process logs its progress every five seconds. SIGTERM then makes \
      it exit with 0, and a SIGHUP is carried out after the start.

      Exit status: 0, or 64 for wrong options, 69 when it cannot listen, 74 when the directory \
      cannot be opened or its disk hangs at the end, 75 when no cluster admitted it, 76 when the \
      cluster does not know its directory, 78 for settings that are not allowed.
      """,
    version: """
      aiond \(Release.version), protocol \(ProtocolVersion.supported.upperBound), files of version \
      \(FormatVersion.current), memory from \(Allocator.description)
      """,
    subcommands: [Bootstrap.self, Join.self, Restore.self, Rehearse.self])

  @OptionGroup var options: DaemonOptions

  /// SIGHUP ends a process by default. It is ignored until `run` handles it: before that, no file
  /// has been read that could be read again.
  static func main() async {
    StandardStreams.prepare()
    signal(SIGHUP, SIG_IGN)
    // Swift reads the arguments from /proc, and may crash if there are none.
    guard CommandLine.argc > 0 else {
      exit(withError: ValidationError("the arguments cannot be read; mount /proc"))
    }
    await main(nil)
  }

  func run() async throws {
    Allocator.returnFreeMemoryWhileIdle()
    let hangups = await UnixSignalsSequence(trapping: .sighup)
    let configuration = try options.configuration()
    if options.printConfig {
      for warning in configuration.effective.warnings { StandardError.print("aiond: \(warning)") }
      return StandardOutput.print("\(configuration.effective)", terminator: "")
    }
    let logger = Logger.lines(
      configuration.logFormat, from: configuration.logLevel, as: "aiond",
      connection: configuration.server.connectionOption)
    for warning in configuration.effective.warnings { logger.warning("\(warning)") }
    if !Build.isOptimized {
      logger.notice("this build is not optimised; tools/aiond and tools/package make one that is")
    }
    let endings = await UnixSignalsSequence(trapping: .sigterm, .sigint)
    warnOfNewerData(than: configuration.server, logger: logger)
    do {
      let server = try configuration.server.fitting(
        descriptors: FileLimit.raise(), logger: logger)
      try await ServerRun(
        configuration: server, sources: options.sources, hangups: hangups, endings: endings,
        logger: logger
      ).run()
    } catch let fault as ServerFault {
      logger.critical("\(fault.explained(for: configuration.server))")
      throw ExitCode(fault.exitCode)
    }
  }

  /// The setting `restore` takes its source in any case. The start reports one that is unusable.
  private func warnOfNewerData(than server: ServerConfiguration, logger: Logger) {
    guard let source = server.restore, DirectoryContents(at: server.directory)?.hasData != true
    else {
      return
    }
    var choice = RestoreChoice(among: [source], by: .sources) {
      logger.warning("\($0.trimmingPrefix("warning: "))")
    }
    choice.dataDirectory = server.directory
    choice.backupFolder = server.storage.backups?.folder
    _ = try? choice.backup()
  }
}

/// Runs the server until a signal ends it or it fails.
struct ServerRun {
  let configuration: ServerConfiguration
  let sources: DaemonSources
  /// A SIGHUP that arrives during the start is handled once the server runs.
  let hangups: UnixSignalsSequence
  let endings: UnixSignalsSequence
  let logger: Logger

  func run() async throws {
    let limit = ShutdownLimit(time: configuration.closingTime, logger: logger)
    let starting = Task { try await MemberServer.start(configuration, logger: logger) }
    let signal = Task {
      for await signal in endings {
        logger.info("\(signal) received, closing")
        limit.begin()
        return starting.cancel()
      }
    }
    defer { signal.cancel() }
    let server: MemberServer
    do { server = try await starting.value } catch {
      guard starting.isCancelled else { throw error }
      // Nothing was served yet, and the directory has not changed.
      return logger.info("stopped during the start")
    }
    let failure = await failure(of: server, until: signal)
    if failure != nil { limit.begin() }
    await server.close()
    if let failure { throw failure }
  }

  /// - Returns: nil if a signal ended the server.
  private func failure(
    of server: MemberServer, until signal: Task<Void, Never>
  ) async -> ServerFault? {
    await withTaskGroup(of: ServerFault?.self) { group in
      group.addTask {
        do throws(ServerFault) { try await server.untilRejected() } catch { return error }
        return nil
      }
      group.addTask {
        await withTaskCancellationHandler {
          await signal.value
        } onCancel: {
          signal.cancel()
        }
        return nil
      }
      group.addTask {
        for await _ in hangups {
          await server.reload {
            let configuration = try DaemonConfiguration(sources).server
            return (configuration.security, configuration.policy)
          }
        }
        return nil
      }
      defer { group.cancelAll() }
      return await group.next() ?? nil
    }
  }
}
