#!/usr/bin/env python3
"""A node of the sharded store, on the HTTP interface (Docs/Building/AnyLanguage.md).

A leader sends its whole copy of a shard with every message, so it needs no log. It cannot split.
The numbers in the comments are those of the engine's promises in Docs/Building/Leadership.md.
"""

import argparse
import asyncio
import json
import os
import random
import struct
import sys
import time
import urllib.error
import urllib.request
import zlib
from pathlib import Path
from typing import Any

Json = dict[str, Any]
NOT_LEADER, UNKNOWN = b"\x02", b"\x03"


def save(path: Path, value: object) -> None:
    """Replaces a file in one step, and returns once that is on disk."""
    with open(path.with_suffix(".new"), "w") as file:
        json.dump(value, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(path.with_suffix(".new"), path)
    folder = os.open(path.parent, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def name_of(replica: Json) -> str:
    return f"{replica['node']}#{replica['placing']}"


def checksum(value: object) -> int:
    return zlib.crc32(json.dumps(value).encode())


class Replica:
    """One copy of a shard, and what its leader knows of the others."""

    def __init__(self, node: "Node", shard: str, entry: Json | None = None) -> None:
        self.node, self.path = node, node.folder / f"{shard.replace('/', '_')}.copy"
        self.position, self.rows = [0, 0], dict[str, str]()  # epoch and offset of the last write
        self.entry: Json = entry or {"state": "new", "version": "0"}  # in the inventory
        self.loss: str | None = None
        self.lost_placing = 0  # of the first assignment since the loss
        if self.path.exists():
            self.load()
        elif entry:
            self.loss = "doubtful" if entry["state"] == "new" else "missing"
        self.assignment: Json | None = None
        self.epoch = 0  # the highest that it has been told, or has followed
        self.is_leading = False
        self.round = 0  # rises with everything that a majority must confirm
        self.needed = 0  # the round that confirms the assignment
        self.written = 0  # the round of the last write
        self.answered: dict[str, int] = {}
        self.news = asyncio.Event()

    def load(self) -> None:
        """(7): a damaged copy is never taken for an older one."""
        try:
            position, rows, *sums = json.loads(self.path.read_text())
            if self.entry["state"] != "lost" and sums in ([], [checksum([position, rows])]):
                self.position, self.rows, self.entry["state"] = position, rows, "filled"
                return
        except (ValueError, TypeError):
            pass
        self.loss = "damaged"

    def store(self) -> None:
        save(self.path, [self.position, self.rows, checksum([self.position, self.rows])])
        if self.entry["state"] == "new":
            self.entry["state"] = "filled"
            self.node.save_inventory()

    def belongs_to(self, assignment: Json | None) -> bool:
        if assignment is None:
            return False
        if "table" in self.entry:
            return bool(self.entry["table"] == [assignment["tableCreated"], assignment["start"]])
        return not 0 < self.position[0] < int(assignment["tableCreated"])

    def park(self) -> None:
        self.assignment, self.is_leading = None, False
        self.send()

    def assign(self, new: Json) -> None:
        old, self.assignment = self.assignment or {}, new
        is_new = not self.is_leading or int(new["epoch"]) > self.epoch
        self.epoch = max(self.epoch, int(new["epoch"]))
        self.is_leading = new["duty"] != "follow" and int(new["epoch"]) == self.epoch
        if self.is_leading and is_new:
            self.answered = {}
        if self.is_leading and (is_new or new["nextVoters"] not in ([], old["nextVoters"])):
            self.write()  # (4), and the entry that both majorities must have (1)
        self.needed = self.written
        self.send()

    def write(self) -> None:
        self.position = [self.epoch, self.position[1] + 1]
        self.store()
        self.round += 1
        self.written = self.round

    def send(self) -> None:
        """Sends the copy to those that lack this round. Lost messages are sent again."""
        self.news.set()
        self.news = asyncio.Event()
        if not (self.is_leading and (own := self.assignment)):
            return
        for other in own["voters"] + own["learners"]:
            if other != own["replica"] and self.answered.get(name_of(other), 0) < self.round:
                self.post(other, {"round": self.round, "copy": [self.position, self.rows]})

    def post(self, other: Json, message: Json) -> None:
        if own := self.assignment:
            head = {"shard": own["shard"], "from": own["replica"], "to": name_of(other)}
            self.node.post(other["rpcEndpoint"], head | {"epoch": self.epoch} | message)

    def receive(self, message: Json) -> None:
        own = self.assignment
        if not own or message["to"] != name_of(own["replica"]) or message["epoch"] < self.epoch:
            return  # (2)
        if message["epoch"] > self.epoch:
            self.epoch, self.is_leading = message["epoch"], False
        if "copy" in message:
            # A new leader's copy replaces any tail. A late message takes nothing back.
            if self.position[0] != self.epoch or self.position < message["copy"][0]:
                self.position, self.rows = message["copy"]
                self.store()
            self.post(message["from"], {"round": message["round"]})
        else:
            sender = name_of(message["from"])
            self.answered[sender] = max(self.answered.get(sender, 0), message["round"])
        self.news.set()
        self.news = asyncio.Event()

    def is_confirmed(self, wanted: int) -> bool:
        """(1): whether a majority of the voters has this round, and one of the next voters."""
        if not (self.is_leading and (own := self.assignment)):
            return False
        answered = self.answered | {name_of(own["replica"]): wanted}
        return all(
            2 * sum(answered.get(name_of(voter), 0) >= wanted for voter in voters) > len(voters)
            for voters in (own["voters"], own["nextVoters"])
            if voters
        )

    async def perform(self, kind: int, key: str, argument: bytes) -> bytes:
        """Carries out a client's get (1), put (2) or add (3)."""
        if not (self.is_leading and self.assignment and self.assignment["duty"] == "lead"):
            return NOT_LEADER
        if kind == 2:
            self.rows[key] = argument[4:].decode()
        elif kind == 3:
            old = self.rows.get(key, "")
            number = int(old) if old.removeprefix("-").isdecimal() else 0
            self.rows[key] = str(number + struct.unpack(">q", argument)[0])
        if kind != 1:
            self.write()
        elif time.clock_gettime(time.CLOCK_BOOTTIME) >= self.node.lease_end:
            self.round += 1  # (5): without the lease a majority must confirm the epoch
        epoch, wanted, value = self.epoch, self.round, self.rows.get(key)
        self.send()
        while self.epoch == epoch and self.is_leading and not self.is_confirmed(wanted):
            await self.news.wait()
        if self.epoch != epoch or not self.is_leading:
            return NOT_LEADER if kind == 1 else UNKNOWN
        if value is None:
            return struct.pack(">BI", 1, 0)
        return struct.pack(">BII", 1, 1, len(value.encode())) + value.encode()

    def place(self) -> Json:
        return {"epoch": str(self.position[0]), "offset": str(self.position[1])}

    def report(self, own: Json) -> Json:
        head = {key: own[key] for key in ("shard", "revision")}
        head["placing"] = own["replica"]["placing"]
        if not self.belongs_to(own):
            return head | {"problem": "an orphan is in the way"}
        if self.loss:
            return head | {"problem": f"its copy is {self.loss}", "loss": self.loss}
        is_confirmed = own["duty"] == "lead" and self.is_confirmed(self.needed)
        return head | {"position": self.place(), "isConfirmed": is_confirmed}

    def listed(self, shard: str) -> Json:
        known = {"facts": self.entry.get("facts"), "version": self.entry["version"]}
        start = self.entry.get("table", [0, ""])[1]
        place = {"position": self.place(), "isLost": bool(self.loss)}
        return known | place | {"shard": shard, "start": start}


class Node:
    """The host's part, and the sockets."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options, self.folder = options, Path(options.directory)
        if not (self.folder / "disk").exists():
            save(self.folder / "disk", str(random.randrange(1, 2**64)))
        self.saved: Json = {"mark": None, "entries": {}}
        if (self.folder / "inventory").exists():
            self.saved = json.loads((self.folder / "inventory").read_text())
        elif (self.folder / "has-inventory").exists():
            sys.exit(f"{self.folder}/inventory is missing; start with an empty directory")
        self.mark: str | None = self.saved["mark"]
        entries = {path.stem.replace("_", "/"): None for path in self.folder.glob("*.copy")}
        entries |= json.loads(json.dumps(self.saved["entries"]))
        self.replicas = {shard: Replica(self, shard, entry) for shard, entry in entries.items()}
        self.wanted: dict[str, Json] = {}
        self.troubled: set[str] = set()  # the shards that have ever had a problem
        self.unsettled: set[str] = set()  # those that the control plane may still list
        self.lease_end = 0.0
        self.is_cut_off = self.is_leaving = False
        self.links: dict[str, asyncio.Task[tuple[asyncio.StreamReader, asyncio.StreamWriter]]] = {}

    def save_inventory(self) -> None:
        entries = {shard: dict(one.entry) for shard, one in self.replicas.items()}
        if (inventory := {"mark": self.mark, "entries": entries}) != self.saved:
            save(self.folder / "inventory", inventory)
            (self.folder / "has-inventory").touch()
            self.saved = inventory

    def orphans(self) -> list[str]:
        return [s for s, one in self.replicas.items() if not one.belongs_to(self.wanted.get(s))]

    def reports(self, answer: Json) -> list[Json]:
        """A problem stays listed until a report without it arrives."""
        failing = {shard for shard in self.wanted if not self.replicas[shard].assignment}
        self.troubled |= failing
        self.unsettled |= failing
        return [
            self.replicas[shard].report(own)
            for shard, own in self.wanted.items()
            if own["isWatched"] or answer["probed"] or shard in self.unsettled
        ]

    def copies(self, answer: Json) -> Json:
        """The part of a request that is about the inventory."""
        orphans = self.orphans()
        seen = [max(one.position[0], int(one.entry["version"])) for one in self.replicas.values()]
        summary = {"mark": self.mark, "highest": str(max([0, *seen])), "unassigned": len(orphans)}
        listed = self.replicas if answer["awaitsConfirmation"] else orphans or None
        stored = None if listed is None else [self.replicas[s].listed(s) for s in listed]
        return {"inventory": summary, "stored": stored, "splits": False}

    def call(self, request: Json) -> Json | None:
        """One call of the control plane. After a failure the next one goes to another member."""
        url = f"http://{self.options.api[0]}/v1/nodes/{self.options.name}/host"
        body, headers = json.dumps(request).encode(), {"Content-Type": "application/json"}
        try:
            asked = urllib.request.Request(url, body, headers)
            with urllib.request.urlopen(asked, timeout=self.options.ttl * 0.6) as answer:
                return dict(json.load(answer))
        except urllib.error.HTTPError as refusal:
            if refusal.code < 500 and (problem := json.load(refusal))["sqlState"] != "40001":
                sys.exit(f"{self.options.name}: {problem['detail']}")
        except OSError:
            pass
        self.options.api.append(self.options.api.pop(0))
        return None

    async def host(self, address: str) -> None:
        request: Json = {
            "rpcEndpoint": address,
            "agent": str(random.randrange(1, 2**64)),
            "disk": json.loads((self.folder / "disk").read_text()),
            "timeToLiveMilliseconds": self.options.ttl * 1000,
            "bringsReplicas": bool(self.replicas),
            "version": "0",
        }
        answer: Json = {"probed": [], "awaitsConfirmation": False}
        patience = 0.0
        for sequence in range(1, sys.maxsize):
            reports = self.reports(answer)
            leads = any(own["duty"] != "follow" and own["voters"][1:] for own in self.wanted.values())
            if not self.is_leaving:
                patience = time.monotonic() + self.options.ttl  # the control plane may be away
            elif not leads or time.monotonic() > patience:
                self.lease_end, request["isGoodbye"] = 0, True
            request |= {"sequence": str(sequence), "reports": reports, "isLeaving": self.is_leaving}
            request["wait"] = not (reports or self.is_leaving)
            sent = time.clock_gettime(time.CLOCK_BOOTTIME)
            new = await asyncio.to_thread(self.call, request | self.copies(answer))
            if "isGoodbye" in request:
                return
            if new and new["standing"] not in ("live", "heldDown"):
                sys.exit(f"{self.options.name} has ended: {new['standing']}")
            if new and new["standing"] == "live":
                self.unsettled -= {one["shard"] for one in reports if "problem" not in one}
                if new["isComplete"] or new["round"] != request.get("round"):
                    self.unsettled |= self.troubled
                answer = new
                request |= {"registration": new["registration"], "round": new["round"]}
                if int(new["version"]) >= max(int(request["version"]), 1):
                    self.take(new)
                    request |= {"version": new["version"], "bringsReplicas": False}
            if new:  # only after the assignments, which may revoke a grant
                self.lease_end = sent + new["leaseMilliseconds"] / 1000
            await asyncio.sleep(0.01 if new and new["standing"] == "live" else 0.05)

    def take(self, answer: Json) -> None:
        self.mark = answer.get("mark", self.mark)
        orphans = set(self.orphans())
        evidence = {shard for shard in answer["removed"] if shard not in orphans}
        for one in answer["deletions"]:
            shard = one["shard"]
            if shard in orphans and self.replicas[shard].entry["version"] == one["version"]:
                evidence.add(shard)
        for shard in list(self.wanted) if answer["isComplete"] else answer["removed"]:
            self.wanted.pop(shard, None)
        self.wanted |= {assignment["shard"]: assignment for assignment in answer["assignments"]}
        for shard in self.orphans():
            self.replicas[shard].park()
            if shard in evidence or self.mark is None:
                self.replicas.pop(shard).path.unlink(missing_ok=True)
        ready = [own for own in self.wanted.values() if self.prepare(own, answer["version"])]
        self.save_inventory()
        for own in ready:
            if own != self.replicas[own["shard"]].assignment:
                self.replicas[own["shard"]].assign(own)

    def prepare(self, own: Json, version: str) -> bool:
        """Updates the inventory's entry, and says whether the copy may serve."""
        shard, placing = own["shard"], int(own["replica"]["placing"])
        one = self.replicas.get(shard) or Replica(self, shard)
        if not one.belongs_to(own):
            return False
        is_learner = own["replica"] not in own["voters"] + own["nextVoters"]
        is_renewed = is_learner and 0 < one.lost_placing < placing
        if is_renewed or one.loss == "doubtful" and self.mark is None:
            one.path.unlink(missing_ok=True)
            one = Replica(self, shard)
        self.replicas[shard] = one
        if one.entry.get("facts") != own["facts"]:
            table = [own["tableCreated"], own["start"]]
            one.entry |= {"facts": own["facts"], "version": version, "table": table}
        if own["isSuspect"] and not one.loss:
            one.loss, one.entry["state"] = "damaged", "lost"
        if one.loss:
            one.lost_placing = one.lost_placing or placing
            one.park()
        return not one.loss

    def post(self, address: str, message: Json) -> None:
        """Sends a message to another node if there is a connection, and else makes one."""
        link = self.links.get(address)
        if link is None or link.done() and (link.exception() or link.result()[0].at_eof()
                                            or link.result()[1].is_closing()):  # fmt: skip
            host, port = address.rsplit(":", 1)
            self.links[address] = asyncio.create_task(asyncio.open_connection(host, int(port)))
        elif link.done() and not self.is_cut_off:
            writer, packet = link.result()[1], b"\x01" + json.dumps(message).encode()
            if writer.transport.get_write_buffer_size() < 2**20:
                writer.write(struct.pack(">I", len(packet)) + packet)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """A packet is its length and its fields (StoreService/Packet.swift)."""

        async def answer(packet: bytes) -> None:
            number, database, table, shard, kind, length = struct.unpack(">xQIQIBI", packet[:30])
            key, rest = packet[30 : 30 + length].decode(), packet[30 + length :]
            replica = self.replicas.get(f"{database}/{table}/shard-{shard}")
            reply = await replica.perform(kind, key, rest) if replica else NOT_LEADER
            if not writer.is_closing():
                writer.write(struct.pack(">IBQ", 9 + len(reply), 3, number) + reply)

        try:
            async with asyncio.TaskGroup() as requests:
                while True:
                    packet = await reader.readexactly(int.from_bytes(await reader.readexactly(4)))
                    if packet[0] == 2:
                        requests.create_task(answer(packet))
                    elif not self.is_cut_off:
                        message = json.loads(packet[1:])
                        if replica := self.replicas.get(message["shard"]):
                            replica.receive(message)
        except* (EOFError, OSError, asyncio.CancelledError):
            writer.close()

    def read_command(self) -> None:
        """The lines cut and join begin and end a partition. At the end the node leaves."""
        if words := os.read(0, 4096).split():
            self.is_cut_off = words[-1] == b"cut"
        else:
            asyncio.get_running_loop().remove_reader(0)
            self.is_leaving = True

    async def run(self) -> None:
        host, port = self.options.listen.rsplit(":", 1)
        server = await asyncio.start_server(self.serve, host, int(port))
        asyncio.get_running_loop().add_reader(0, self.read_command)
        hosting = asyncio.create_task(self.host(f"{host}:{server.sockets[0].getsockname()[1]}"))
        while not hosting.done():
            await asyncio.sleep(0.05)
            for replica in self.replicas.values():
                replica.send()
        server.close()
        await asyncio.sleep(0.05)  # connections that were just accepted get their tasks
        await hosting


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Run one node until standard input ends.")
    parser.add_argument("--name", required=True)
    parser.add_argument("--directory", required=True, help="an existing directory for its data")
    parser.add_argument("--listen", default="127.0.0.1:0")
    parser.add_argument("--api", action="append", required=True, help="host:port of aiond --api")
    parser.add_argument("--ttl", type=int, default=10, help="its time to live, in seconds")
    asyncio.run(Node(parser.parse_args()).run())
