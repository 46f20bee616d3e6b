import Foundation
import TestSupport
import Testing

@Suite("The host in Python", .linux, .needs("python3"), .timeLimit(.minutes(5)))
struct PythonHostTests {
  /// Runs a host whose calls go to `post`, which the script defines, as does `assign`.
  private func runHost(with script: String, ending: String = "a has ended: removed") async throws {
    let frame = """
      import asyncio, pathlib, sys, tempfile, threading
      sys.path.insert(0, sys.argv[1])
      from aion_host import *
      own = dict(
          shard="s", revision="0", duty="follow", epoch="5", replica=dict(placing="5"), voters=[],
          nextVoters=[], tableCreated="5", start="", facts="", isWatched=False, isSuspect=False)
      answer = dict(
          standing="live", registration="2", round="1", version="5", mark="", leaseMilliseconds=0,
          isComplete=False, awaitsConfirmation=False, assignments=[own], removed=[], deletions=[],
          probed=[])
      class Fake:
          async def replicas(self): return copies
          async def assign(self, assignment): return assign() or Status((5, 1))
          async def status(self, shard): return Status((5, 1))
          async def drop(self, shard): copies.clear()
      scratch = tempfile.TemporaryDirectory()
      folder, name = pathlib.Path(scratch.name), "a"
      is_local = True
      def run():
          global host
          host = Host(Settings(name, folder, [], ttl=600, keeps_local_copies=is_local), Fake())
          host._post = lambda request: post(request) or dict(answer)
          asyncio.run(host.run("a:1"))
      \(script)
      run()
      """
    let run = try await Program.run("python3", ["-c", frame, Checkout.file("Docs/Examples").path])
    #expect(run.errors.split(separator: "\n").last?.contains(ending) == true, "\(run.errors)")
  }

  @Test(
    "A host starts only on a directory that is its own, and whole",
    arguments: [
      ("name = 'b'", "is of node a; start it under that name"),
      ("(folder / 'inventory').unlink()", "inventory is missing; if the other"),
      ("for file in folder.glob('*inventory'): file.unlink()", "inventory is missing; if the"),
      ("(folder / 'inventory').write_text('{}')", "inventory is damaged; if the other"),
      ("(folder / 'disk').write_text('?')", "disk is damaged; if the other"),
      ("post = lambda _: globals().update(post=lambda _: None) or run()", "another host uses"),
      ("pass", "a has ended: removed"),
    ])
  func directory(after slip: String, ending: String) async throws {
    try await runHost(
      with: """
        copies, post = {}, lambda _: None
        def assign():
            answer["standing"] = "removed"
            raise OSError("so that the inventory is not written again")
        with contextlib.suppress(HostEnded): run()
        \(slip)
        """, ending: ending)
  }

  @Test("A host keeps its copies when its damaged files are moved aside, as it advises")
  func movedAside() async throws {
    try await runHost(
      with: """
        copies, post = dict(s=Status((5, 1))), lambda _: None
        def assign(): answer["standing"] = "removed" if "s" in copies else "emptied"
        with contextlib.suppress(HostEnded): run()
        (folder / "inventory").write_text("{}")
        for file in "disk", "inventory", "has-inventory":
            (folder / file).rename(folder / f"{file}.old")
        answer["standing"] = "live"
        """)
  }

  @Test("Copies that are older than the first host get the empty mark, also after a restart")
  func firstHost() async throws {
    try await runHost(
      with: """
        copies, answer["standing"] = dict(s=Status((1, 1))), "removed"
        def post(request): assert request["inventory"]["mark"] == ""
        with contextlib.suppress(HostEnded): run()
        """)
  }

  @Test(
    "A copy that is not listed after a start is lost, unless the rows are on shared storage",
    arguments: [("True", "loss missing, local None"), ("False", "loss None, local False")])
  func sharedStorage(isLocal: String, ending: String) async throws {
    try await runHost(
      with: """
        copies, assign, is_local = {}, lambda: None, \(isLocal)
        own["isWatched"] = True
        save(folder / "inventory", dict(mark="", entries=dict(s=dict(state="lost", version="5"))))
        def post(request):
            for report in request.get("reports", []):
                local = request.get("keepsLocalCopies")
                print(f"loss {report.get('loss')}, local {local}", file=sys.stderr, flush=True)
                os._exit(0)
        """, ending: ending)
  }

  @Test("The host reports the end of a problem, and again in the next round")
  func recovery() async throws {
    try await runHost(
      with: """
        copies, assign = dict(s=Status((1, 1))), lambda: None
        steps = [
            ("an orphan is in the way", dict(deletions=[dict(shard="s", version="0")])),
            (None, dict(round="2")), (None, dict(standing="removed"))]
        def post(request):
            for report in request.get("reports", []):
                if steps and report.get("problem") == steps[0][0]: answer.update(steps.pop(0)[1])
        """)
  }

  @Test("The host syncs a stamp, and takes a new disk number when that is refused")
  func stamps() async throws {
    try await runHost(
      with: """
        copies, assign, refused = {}, lambda: None, set()
        answer.update(featureLevel=4, leaseMilliseconds=600_000)
        def post(request):
            if "stamp" not in request["inventory"]: return None
            assert json.loads((folder / "stamp").read_text()) == request["inventory"]["stamp"]
            refused.add(request["disk"])
            if len(refused) == 1: return dict(standing="rolledBack")
            assert json.loads((folder / "disk").read_text()) in refused
            answer["standing"] = "removed"
        """)
  }

  @Test("After a restore, a replica without an assignment goes on until it is told to stop")
  func goingOn() async throws {
    try await runHost(
      with: """
        copies, answer["featureLevel"] = dict(s=Status((5, 1))), 4
        def assign():
            if answer["version"] == "5":
                answer.update(version="6", isComplete=True, assignments=[], stops=[])
            else:
                answer["standing"] = "removed" if answer["stops"] else "parked too early"
        def post(request):
            if [one.get("duty") for one in request.get("stored") or []] == ["follow"]:
                answer["stops"] = ["s"]
        """)
  }

  @Test(
    "A running host moves only to a group that was restored from its own",
    arguments: [("b", "has moved"), ("c", "has stayed")])
  func ownCluster(origin: String, ending: String) async throws {
    try await runHost(
      with: """
        import http.server
        class Member(http.server.BaseHTTPRequestHandler):
            cluster = "a" * 16 + "b" * 16
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                is_meant = self.headers["Aion-Cluster"] in (None, self.cluster)
                self.send_response(200 if is_meant else 409)
                self.send_header("Aion-Cluster", self.cluster)
                self.end_headers()
                self.wfile.write(json.dumps(answer | dict(sqlState="08004", detail="")).encode())
        server = http.server.HTTPServer(("127.0.0.1", 0), Member)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        host = Host(Settings(name, folder, [f"127.0.0.1:{server.server_port}"], ttl=600), Fake())
        assert host._post({})
        Member.cluster = "\(origin)" * 16 + "d" * 16
        sys.exit("has moved" if any(host._post({}) for _ in range(9)) else "has stayed")
        """, ending: ending)
  }

  @Test("Heartbeats go on while the engine blocks its thread")
  func slowEngine() async throws {
    try await runHost(
      with: """
        copies, beats, is_blocked = {}, threading.Semaphore(0), threading.Event()
        def assign():
            is_blocked.set()
            for _ in range(10): beats.acquire()
            answer["standing"] = "removed"
        def post(request):
            if is_blocked.is_set(): beats.release()
        """)
  }

  @Test(
    "A registered host survives any answer of a proxy, and logs it",
    arguments: [
      (429, "<html>"), (200, "<html>"), (200, "[]"), (200, "{}"), (302, ""), (502, #"\xff"#),
      (401, #"{"sqlState": "28000", "detail": "who?"}"#), (400, #"{"error": 1}"#),
    ])
  func proxy(status: Int, body: String) async throws {
    try await runHost(
      with: """
        import http.server
        copies, assign, lines = {}, lambda: replies.append((\(status), b'\(body)')), []
        replies = [(200, json.dumps(answer).encode())]
        def note(record):
            lines.append(record.getMessage())
            replies.append((200, json.dumps(answer | dict(standing="removed")).encode()))
        log.addFilter(note)
        class Proxy(http.server.BaseHTTPRequestHandler):
            def log_message(self, *_): pass
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                status, body = replies[-1]
                self.send_response(status)
                self.send_header("Location", "/login")
                self.end_headers()
                self.wfile.write(body)
        server = http.server.HTTPServer(("127.0.0.1", 0), Proxy)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        def run():
            settings = Settings(name, folder, [f"127.0.0.1:{server.server_port}"], ttl=600)
            try: asyncio.run(Host(settings, Fake()).run("a:1"))
            finally: assert "status \(status)" in lines[0], lines
        """)
  }

  @Test("A member of an earlier release gets the attributes by a call of their own")
  func attributes() async throws {
    try await runHost(
      with: """
        def run():
            settings = Settings(name, folder, ["a:1"], attributes=dict(zone="b"))
            host, calls = Host(settings, Fake()), []
            def exchange(member, route, request):
                calls.append((route, *request.values()))
                if "attributes" not in request: return 200, "", b'{"featureLevel": 4}'
                return 400, "", json.dumps(dict(detail='"attributes" is unknown')).encode()
            host._exchange = exchange
            for _ in range(2): assert host._call_as_host("a:1", {})[0] == 200
            twice = [("host", ["zone=b"]), ("host",)]
            assert calls == twice + [("attributes", ["zone=b"])] + twice, calls
            sys.exit("labelled")
        """, ending: "labelled")
  }

  @Test("Progress is sent while assign blocks the engine's thread")
  func progress() async throws {
    try await runHost(
      with: """
        copies, answer["featureLevel"], is_heard = {}, 4, threading.Event()
        def assign():
            host.report("s", Activity("copying", 3, 8, counts_bytes=True))
            is_heard.wait()
            answer["standing"] = "removed"
        def post(request):
            for one in request.get("activities", []):
                assert one == dict(shard="s", name="copying", done="3", total="8", countsBytes=True)
                assert not request["reports"]
                is_heard.set()
        """)
  }

  @Test(
    "A copy that is opening gets no assignment, and is judged only once it is open",
    arguments: [("(5, 1)", "assigned"), ("ZERO", "missing")])
  func opening(position: String, ending: String) async throws {
    try await runHost(
      with: """
        copies, answer["featureLevel"] = dict(s=Status(ZERO, is_opening=True)), 4
        entry = dict(state="filled", version="5", table=["5", ""], facts="")
        save(folder / "inventory", dict(mark="", entries=dict(s=entry)))
        def end(word): answer["standing"] = "too early" if copies["s"].is_opening else word
        assign = lambda: end("assigned")
        def post(request):
            for report in request.get("reports", []):
                if "loss" in report: end(report["loss"])
                if report.get("isOpening"): copies["s"] = Status(\(position))
        """, ending: "a has ended: \(ending)")
  }
}
