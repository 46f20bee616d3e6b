"""Runs processes as a container engine would: with a network, mounts and process ids of their own.

For root, in mount and network namespaces of its own.
"""

import contextlib
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path


def shell(command: str) -> None:
    subprocess.run(["sh", "-ec", command], check=True)


def until(what: str, condition: Callable[[], object]) -> None:
    end = time.monotonic() + 180
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"not so: {what}")
        time.sleep(0.2)


@dataclass
class Sandbox:
    """What the containers of one pod or service share."""

    network: str
    mounts: dict[str, Path]  # by the path inside
    variables: dict[str, str]
    folder: str = "/"


class Container:
    """Its command is process 1, whose end kills all others."""

    def __init__(self, sandbox: Sandbox, command: list[str]) -> None:
        self._sandbox = sandbox
        mounts = "".join(f"mount --bind {own} {path}; " for path, own in sandbox.mounts.items())
        self._process = subprocess.Popen(
            ["ip", "netns", "exec", sandbox.network, "unshare", "--pid", "--mount-proc"]
            + ["--kill-child", "sh", "-ec", f'{mounts}cd {sandbox.folder}; exec "$@"', "sh"]
            + command,
            env=os.environ | sandbox.variables,
        )

    @property
    def status(self) -> int | None:
        return self._process.poll()

    def wait(self) -> None:
        until(f"{self._process.args!r} ends", lambda: self.status is not None)
        if self.status:
            sys.exit(f"{self._process.args!r} ended with {self.status}, not with 0")

    def _first(self) -> str:
        with contextlib.suppress(OSError):
            own = self._process.pid
            return Path(f"/proc/{own}/task/{own}/children").read_text().strip()
        return ""

    def output(self, command: list[str]) -> str | None:
        """Runs one more process in it. None if that fails."""
        if not (first := self._first()):
            return None
        run = subprocess.run(
            ["nsenter", "--target", first, "--net", "--mount", "--pid", "--wd", *command],
            env=os.environ | self._sandbox.variables,
            stdout=subprocess.PIPE,
            text=True,
            check=False,
        )
        return None if run.returncode else run.stdout

    def retry(self, command: list[str]) -> None:
        until(f"{command} succeeds", lambda: self.output(command) is not None)

    def stop(self) -> None:
        if self.status is None:
            os.kill(int(self._first()), signal.SIGTERM)
        self.wait()

    def kill(self) -> None:
        self._process.kill()
        self._process.wait()


class Engine:
    def __init__(self, work: Path) -> None:
        self.work = work
        self._containers: list[Container] = []
        self._networks = 0

    def volume(self, name: str) -> Path:
        (self.work / name).mkdir(exist_ok=True)
        return self.work / name

    def sandbox(self, hosts: list[str], mounts: dict[str, Path], names: dict[str, str]) -> Sandbox:
        self._networks += 1
        name, address = f"n{self._networks}", f"10.9.0.{self._networks}"
        with (self.work / "hosts").open("a") as file:
            file.write(f"{address} {' '.join(hosts)}\n")
        shell(f"""
            ip netns add {name}
            ip link add name at-{name} type veth peer name eth0 netns {name}
            ip link set dev at-{name} master members up
            ip -n {name} address add {address}/24 dev eth0
            ip -n {name} link set dev eth0 up
            ip -n {name} link set dev lo up""")
        return Sandbox(name, mounts | {"/etc/hosts": self.work / "hosts"}, names)

    def start(self, sandbox: Sandbox, command: list[str]) -> Container:
        self._containers.append(Container(sandbox, command))
        return self._containers[-1]

    def kill_all(self) -> None:
        for container in self._containers:
            container.kill()


@contextlib.contextmanager
def running_engine(mount_points: list[str]) -> Iterator[Engine]:
    made = [path for path in ["/run/netns", *mount_points] if not os.path.isdir(path)]
    engine = Engine(Path(tempfile.mkdtemp()))
    try:
        for path in made:
            os.mkdir(path)
        shell("""
            mount -t tmpfs tmpfs /run/netns
            ip link add name members type bridge
            ip link set dev members up""")
        (engine.work / "hosts").write_text("127.0.0.1 localhost\n")
        yield engine
    finally:
        engine.kill_all()
        # Each network is a mount below /run/netns, and `ip` may mount that folder once more.
        for _ in range(2):
            subprocess.run(["umount", "--lazy", "--quiet", "/run/netns"], check=False)
        shutil.rmtree(engine.work)
        for path in made:
            os.rmdir(path)
