"""One store in tools/race: what is done to it, and the figures that this gives."""

import contextlib
import json
import os
import shutil
import statistics
import subprocess
import time
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from stores import MEMBERS, Floor, RaceError, Store, find

# The time by which strace delays each sync, in seconds.
SYNC_DELAY = 0.15


class Load(NamedTuple):
    work: str
    clients: int
    connections: int

    def __str__(self) -> str:
        return f"{self.work}, {self.clients:,} in flight"


def status(process: Path, field: str) -> int:
    return int(find(rf"{field}:\s*(\d+)", (process / "status").read_text()))


class Runner:
    def __init__(self, store: Store, driver: Path) -> None:
        self.store, self.driver = store, driver
        self.release = store.version()
        self.is_floor = isinstance(store, Floor)
        # A value for each round.
        self.figures: dict[str, list[float]] = defaultdict(list)

    def median(self, name: str) -> float | None:
        return statistics.median(self.figures[name]) if name in self.figures else None

    def drive(self, *words: object) -> str:
        command = [str(self.driver), self.store.name, *map(str, words)]
        ended = subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)
        if ended.returncode:
            raise RaceError(ended.stderr.strip() or f"the driver has ended with {ended.returncode}")
        return ended.stdout

    def apply(self, load: Load, seconds: float) -> dict[str, float]:
        port = self.store.client[self.store.leader()]
        figures: dict[str, float] = json.loads(self.drive(*load, seconds, port, *self.store.pids))
        return figures

    def measure(self, load: Load, seconds: float) -> None:
        for name, value in self.apply(load, seconds).items():
            self.figures[f"{load}: {name}"].append(value)
        self.settle(0.6)

    def cpu_seconds(self) -> float:
        # The id of the clock that counts the CPU time of a process.
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in self.store.pids)

    def note_memory(self, name: str) -> None:
        sizes = [status(Path(f"/proc/{pid}"), "VmRSS") for pid in self.store.pids]
        self.figures[name].append(max(sizes) / 1024)

    def settle(self, longest: float) -> None:
        """What a store does after its load must not be paid by the next."""
        end = time.monotonic() + longest
        while time.monotonic() < end:
            before = self.cpu_seconds()
            time.sleep(0.05)
            if self.cpu_seconds() - before < 0.005:
                return

    def found(self, rounds: int) -> None:
        """Starts a new group in each round, and writes all keys into the last one."""
        store = self.store
        for _ in range(1 if self.is_floor else rounds):
            store.kill(*MEMBERS)
            for member in MEMBERS:
                shutil.rmtree(store.folder(member), ignore_errors=True)
            start = time.monotonic()
            for member in MEMBERS:
                store.start(member)
            ports = store.client[:1] if self.is_floor else store.client
            taken = float(self.drive("found", 40, *ports)) - start
            self.require_loopback()
            if not self.is_floor:
                self.figures["start"].append(taken)
        self.apply(Load("fill", 64, 64), 30)
        self.settle(2)
        self.note_memory("filled")

    def require_loopback(self) -> None:
        own = set()
        for pid in self.store.pids:
            for descriptor in Path(f"/proc/{pid}/fd").iterdir():
                with contextlib.suppress(OSError):
                    own.add(os.readlink(descriptor))
        for table in Path("/proc/net").glob("[tu][cd]p*"):
            for row in map(str.split, table.read_text().splitlines()[1:]):
                if f"socket:[{row[9]}]" in own and not row[1].split(":")[0].endswith("0100007F"):
                    raise RaceError(f"it has a socket at {row[1]}, which is not on 127.0.0.1")

    def check_syncs(self) -> None:
        """A majority has synced a put if that is late whenever the syncs of any two members are."""
        leader = self.store.leader()
        pairs = [[(leader + 1) % 3, (leader + 2) % 3], [leader, (leader + 1) % 3]]
        self.figures["synced"].append(all(map(self.waits_for_syncs, pairs)))

    def waits_for_syncs(self, members: list[int]) -> bool:
        port = self.store.client[self.store.leader()]
        pids = [self.store.pids[member] for member in members]
        calls = "fsync,fdatasync,msync,syncfs"
        delay = f"--inject={calls}:delay_enter={SYNC_DELAY * 1e6:.0f}"
        command = ["strace", "-fqq", "-o/dev/null", f"--trace={calls}", delay]
        tracer = subprocess.Popen(command + [f"-p{pid}" for pid in pids], stderr=subprocess.DEVNULL)
        try:
            end = time.monotonic() + 5
            threads = [Path(f"/proc/{pid}/task") for pid in pids]
            while not all(status(one, "TracerPid") for each in threads for one in each.iterdir()):
                if time.monotonic() > end or tracer.poll() is not None:
                    raise RaceError("strace cannot attach; run this as root")
                time.sleep(0.02)
            milliseconds: float = json.loads(self.drive("put", 1, 1, 0, port))["least"]
            return milliseconds >= SYNC_DELAY * 1000
        finally:
            tracer.terminate()
            tracer.wait()

    def fail_over(self) -> None:
        store = self.store
        leader = store.leader()
        self.apply(Load("put", 1, 1), 0.2)
        start = time.monotonic()
        store.kill(leader)
        try:
            ports = [store.client[member] for member in MEMBERS if member != leader]
            self.figures["failover"].append(float(self.drive("first", 25, *ports)) - start)
        finally:
            store.start(leader)
        store.leader()
