"""How each store of tools/race is started, and how its leader is found.

Settings are the defaults, but for addresses and what a comment explains.
"""

import http.client
import itertools
import json
import os
import re
import socket
import subprocess
import time
from abc import ABC, abstractmethod
from collections.abc import Iterator
from pathlib import Path

MEMBERS = range(3)
# Below the ports that the kernel gives to callers.
PORTS: Iterator[int] = itertools.count(20000 + os.getpid() % 100 * 100)


class RaceError(Exception):
    """A store does not do what the race needs."""


def free_port() -> int:
    while True:
        port = next(PORTS)
        with socket.socket() as trial:
            try:
                trial.bind(("127.0.0.1", port))
            except OSError:
                continue
        return port


def fetch(port: int, path: str) -> str:
    link = http.client.HTTPConnection("127.0.0.1", port, timeout=2)
    try:
        link.request("GET", path)
        return link.getresponse().read().decode()
    finally:
        link.close()


def find(pattern: str, text: str) -> str:
    """The first group of the first match."""
    if match := re.search(pattern, text):
        return match[1]
    raise RaceError(f"{text[:200]!r} lacks {pattern!r}")


def ask(port: int, words: str, pattern: str) -> str:
    """Sends the words, and reads until the answer has the pattern."""
    with socket.create_connection(("127.0.0.1", port), timeout=2) as link:
        link.sendall(words.encode())
        answer = ""
        while not re.search(pattern, answer) and (more := link.recv(65536)):
            answer += more.decode()
    return find(pattern, answer)


class Store(ABC):
    """Three members on 127.0.0.1."""

    name: str
    # Lengths of a measurement for which it works before the first one.
    warming = 3

    def __init__(self, program: Path, work: Path) -> None:
        self.program, self.work = program, work
        self.client, self.peer, self.other = ([free_port() for _ in MEMBERS] for _ in range(3))
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    @abstractmethod
    def command(self, member: int) -> list[str]:
        """Also writes the files that the command needs."""

    @abstractmethod
    def leads(self, member: int) -> bool | None:
        """None while it knows no leader."""

    @property
    def pids(self) -> list[int]:
        return [self.processes[member].pid for member in MEMBERS]

    def folder(self, member: int) -> Path:
        return self.work / f"{self.name}-{member}"

    def settings(self, member: int, text: str, suffix: str = ".conf") -> str:
        path = self.folder(member).with_suffix(suffix)
        path.write_text(text)
        return str(path)

    def start(self, member: int) -> None:
        with self.folder(member).with_suffix(".log").open("a") as log:
            # No variable of the caller may configure a store, or name a proxy.
            self.processes[member] = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *self.command(member)],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                cwd=self.work,
                env={"PATH": os.environ["PATH"], "HOME": str(self.work)},
            )

    def kill(self, *members: int) -> None:
        for member in members:
            if process := self.processes.pop(member, None):
                process.kill()
                process.wait()

    def version_command(self) -> list[str]:
        return [str(self.program), "--version"]

    def version(self) -> str:
        said = subprocess.run(self.version_command(), capture_output=True, text=True, check=False)
        return find(r"(\d+\.\d+\.\d+)", said.stdout + said.stderr)

    def leader(self) -> int:
        """Waits until all three answer and agree."""
        end = time.monotonic() + 30
        while time.monotonic() < end:
            try:
                roles = [self.leads(member) for member in MEMBERS]
            except (RaceError, OSError, KeyError, ValueError, http.client.HTTPException):
                roles = []
            if roles.count(True) == 1 and roles.count(False) == 2:
                return roles.index(True)
            time.sleep(0.1)
        raise RaceError("the members do not agree on a leader")


class Aiond(Store):
    name = "aiond"

    def command(self, member: int) -> list[str]:
        founders = ",".join(f"m{each}=127.0.0.1:{self.client[each]}" for each in MEMBERS)
        return [
            str(self.program),
            f"--data={self.folder(member)}",
            f"--name=m{member}",
            f"--http=127.0.0.1:{self.other[member]}",
            f"--initial-cluster={founders}",
        ]

    def leads(self, member: int) -> bool | None:
        role = json.loads(fetch(self.other[member], "/status"))["role"]
        return {"leader": True, "follower": False}.get(role)


class Etcd(Store):
    name = "etcd"

    def command(self, member: int) -> list[str]:
        client, peer, other = (
            f"http://127.0.0.1:{ports[member]}" for ports in (self.client, self.peer, self.other)
        )
        founders = ",".join(f"m{each}=http://127.0.0.1:{self.peer[each]}" for each in MEMBERS)
        # gRPC has its port to itself, as etcd advises. It logs no warning for each slow request.
        return [
            str(self.program),
            f"--name=m{member}",
            f"--data-dir={self.folder(member)}",
            f"--listen-client-urls={client}",
            f"--advertise-client-urls={client}",
            f"--listen-client-http-urls={other}",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
            f"--initial-cluster={founders}",
            "--log-level=error",
        ]

    def leads(self, member: int) -> bool | None:
        metrics = fetch(self.other[member], "/metrics")
        if "\netcd_server_has_leader 1" not in metrics:
            return None
        return "\netcd_server_is_leader 1" in metrics


class ZooKeeper(Store):
    name = "zookeeper"
    # For Java's compiler.
    warming = 30
    jars = (
        "zookeeper zookeeper-jute slf4j-api slf4j-simple metrics-core snappy-java commons-io "
        "netty-buffer netty-common netty-handler netty-transport"
    )

    def java(self, *words: str) -> list[str]:
        path = ":".join(f"{self.program.parent}/{jar}.jar" for jar in self.jars.split())
        # The heap is that of ZooKeeper's own start script. Names come from the hosts file alone.
        return [
            "java",
            "-Xmx1000m",
            "-Djdk.net.hosts.file=/etc/hosts",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-cp",
            path,
            *words,
        ]

    def version_command(self) -> list[str]:
        return self.java("org.apache.zookeeper.version.VersionInfoMain")

    def command(self, member: int) -> list[str]:
        self.folder(member).mkdir(exist_ok=True)
        (self.folder(member) / "myid").write_text(f"{member + 1}\n")
        # The times are those of its sample. The limits would hold back connections and requests.
        text = (
            "tickTime=2000\ninitLimit=10\nsyncLimit=5\nforceSync=yes\nadmin.enableServer=false\n"
            f"maxClientCnxns=0\nglobalOutstandingLimit=8192\ndataDir={self.folder(member)}\n"
            f"clientPortAddress=127.0.0.1\nclientPort={self.client[member]}\n"
        )
        for each in MEMBERS:
            text += f"server.{each + 1}=127.0.0.1:{self.peer[each]}:{self.other[each]}\n"
        main = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
        return self.java(main, self.settings(member, text))

    def leads(self, member: int) -> bool | None:
        return ask(self.client[member], "srvr", r"Mode: (\w+)\n") == "leader"


class Consul(Store):
    name = "consul"

    def command(self, member: int) -> list[str]:
        ports = {
            "http": self.client[member],
            "server": self.peer[member],
            "serf_lan": self.other[member],
        }
        settings = {
            "server": True,
            "bootstrap_expect": 3,
            "node_name": f"m{member}",
            "data_dir": str(self.folder(member)),
            "log_level": "warn",
            **dict.fromkeys(("bind_addr", "client_addr", "advertise_addr"), "127.0.0.1"),
            "disable_update_check": True,
            "ports": ports | dict.fromkeys(("serf_wan", "dns", "grpc"), -1),
            "retry_join": [f"127.0.0.1:{self.other[each]}" for each in MEMBERS if each != member],
            "retry_interval": "100ms",
            # As its guide advises for production. The default elects five times slower.
            "performance": {"raft_multiplier": 1},
            "limits": {"http_max_conns_per_client": 4096, "rpc_max_conns_per_client": 4096},
        }
        file = self.settings(member, json.dumps(settings), ".json")
        return [str(self.program), "agent", "-config-file", file]

    def leads(self, member: int) -> bool | None:
        raft = json.loads(fetch(self.client[member], "/v1/agent/self"))["Stats"]["raft"]
        voters = raft["latest_configuration"].count("Suffrage:Voter")
        return (
            bool(raft["state"] == "Leader")
            if raft["last_contact"] != "never" and voters == 3
            else None
        )


class Nats(Store):
    name = "nats"

    def command(self, member: int) -> list[str]:
        routes = ", ".join(
            f'"nats://127.0.0.1:{self.peer[each]}"' for each in MEMBERS if each != member
        )
        # By default it acknowledges writes that are synced up to two minutes later.
        text = (
            f'server_name: m{member}\nlisten: "127.0.0.1:{self.client[member]}"\n'
            f'jetstream {{ store_dir: "{self.folder(member)}", sync_interval: always }}\n'
            f'cluster {{ name: race, listen: "127.0.0.1:{self.peer[member]}", '
            f"routes: [{routes}] }}\n"
        )
        return [str(self.program), "-c", self.settings(member, text)]

    def leads(self, member: int) -> bool | None:
        words = (
            'CONNECT {"verbose":false}\r\nSUB answer 1\r\n'
            "PUB $JS.API.STREAM.INFO.KV_b answer 0\r\n\r\n"
        )
        group = json.loads(ask(self.client[member], words, r"MSG .*\r\n(.*)\r\n"))["cluster"]
        if not all(replica["current"] for replica in group["replicas"]):
            return None
        return bool(group["leader"] == f"m{member}")


class Floor(Store):
    """No store, but what the machine allows a group of three (floor.c)."""

    name = "floor"
    warming = 1

    def version(self) -> str:
        return ""

    def command(self, member: int) -> list[str]:
        ports = self.client if member == 0 else [self.client[member]]
        return [str(self.program), str(self.folder(member)), *map(str, ports)]

    def leads(self, member: int) -> bool | None:
        return member == 0
