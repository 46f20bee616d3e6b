import AionCluster
import AionModel
import ArgumentParser

/// What a command does with a data directory that has data.
struct SetAsideOptions: ParsableArguments {
  @Flag(help: "Move the old data into a dated folder inside the directory. Nothing is deleted.")
  var setAside = false

  @Option(
    help: ArgumentHelp(
      """
      As --set-aside, but once for each name, for scripts that run at every start. If the name is \
      done or empty, and the directory has a member, the command changes nothing and exits with 0.
      """, valueName: "name"))
  var setAsideOnce: String?

  var request: SetAside? { setAside || setAsideOnce != nil ? SetAside(once: setAsideOnce) : nil }

  func validate() throws {
    guard let name = setAsideOnce else { return }
    if setAside { throw ValidationError("give --set-aside or --set-aside-once, not both") }
    guard name.utf8.count <= 200, !name.utf8.contains(UInt8(ascii: "/")),
      ![".", ".."].contains(name)
    else {
      throw ValidationError("--set-aside-once takes a name such as 2026-03-01, and no path")
    }
  }
}
