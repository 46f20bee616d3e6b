"""Usage: examples.py PROGRAMS EXAMPLES

Runs the groups of compose.yaml and kubernetes.yaml with the commands, variables and names that
stand there, and follows the procedures in their headers. See containers.py and trial.sh.
"""

import json
import os
import re
import shutil
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml
from containers import Container, Engine, running_engine, shell, until

Yaml = dict[str, Any]


def procedures(text: str) -> list[str]:
    """The blocks of commands in a file's header."""
    blocks = re.findall(r"(?:^#   .*\n)+", text, re.MULTILINE)
    return [re.sub(r"^#   ", "", block, flags=re.MULTILINE) for block in blocks]


def steps(procedure: str) -> list[list[str]]:
    """Its commands, with the loops of one line unrolled."""
    lines = []
    for line in procedure.splitlines():
        if loop := re.fullmatch(r"for (\w) in (.*?); do (.*); done", line):
            lines += [loop[3].replace(f"${loop[1]}", value) for value in loop[2].split()]
        else:
            lines.append(line)
    return [line.split() for line in lines]


class Group:
    """What an operator sees through aionctl in the first member."""

    def __init__(self, execute: Callable[[list[str]], str | None]) -> None:
        self._execute = execute

    def aionctl(self, *words: str) -> str:
        return self._execute(["aionctl", *words, "--timeout", "3"]) or ""

    def check(self, numbers: list[int]) -> None:
        def voters() -> list[int]:
            members = json.loads(self.aionctl("members", "--json") or "[]")
            return sorted(member["replica"] for member in members if member["votes"])

        until(f"the voters are {numbers}", lambda: voters() == numbers)
        until("the status is well", lambda: self.aionctl("status", "--check"))
        if numbers == [1, 2, 3] and "precious" not in self.aionctl("databases"):
            until("a write", lambda: self.aionctl("databases", "create", "precious"))

    def check_recovery(self, recover: Callable[[], None]) -> None:
        newest = f"newest{len(self.aionctl('databases'))}"
        until("a write", lambda: self.aionctl("databases", "create", newest))
        recover()
        self.check([1, 2, 3])
        # The log of a restored group begins far ahead.
        is_restored = json.loads(self.aionctl("status", "--json"))[0]["committed"] > 2**40
        if not is_restored or newest not in self.aionctl("databases"):
            sys.exit("the group was not restored")


def check_backup(folder: Path) -> None:
    until(f"{folder} has a backup", lambda: list(folder.glob("*.backup")))


class Compose:
    def __init__(self, engine: Engine, text: str) -> None:
        self.engine, self.services = engine, yaml.safe_load(text)["services"]
        self.running: dict[str, Container] = {}
        self.sandboxes = {}
        for name, service in self.services.items():
            volumes = [volume.split(":") for volume in service["volumes"]]
            mounts = {volume[1]: engine.volume(volume[0]) for volume in volumes}
            self.sandboxes[name] = engine.sandbox([name], mounts, service.get("environment", {}))
            self.sandboxes[name].folder = service["working_dir"]

    def start(self, name: str, words: list[str]) -> Container:
        service = self.services[name]
        own = [word.replace("$$", "$") for word in service.get("command", [])]
        command = service.get("entrypoint", ["aiond"]) + (words or own)
        return self.engine.start(self.sandboxes[name], command)

    def follow(self, procedure: str) -> None:
        members = [name for name, service in self.services.items() if "profiles" not in service]
        for step in steps(procedure):
            match step[2:]:
                case ["run", "--rm", name, *words]:
                    self.start(name, words).wait()
                case ["up", "--detach", *names]:
                    for name in set(names or members) - self.running.keys():
                        self.running[name] = self.start(name, [])
                case ["exec", name, *words]:
                    self.running[name].retry(words)
                case ["stop"]:
                    while self.running:
                        self.running.popitem()[1].stop()
                case _:
                    sys.exit(f"unknown command: {step}")


def try_compose(engine: Engine, text: str) -> None:
    compose = Compose(engine, text)
    group = Group(lambda command: compose.running["a"].output(command))
    bootstrap, replace, recover = procedures(text)
    compose.follow(bootstrap)
    group.check([1, 2, 3])
    for name in compose.running:
        probe = " ".join(compose.services[name]["healthcheck"]["test"][1:])
        compose.follow(f"podman compose exec {name} {probe}")
    compose.follow("podman compose run --rm certs")
    compose.running.pop("c").stop()
    shutil.rmtree(engine.volume("data-c") / "data")
    compose.follow(replace)
    group.check([1, 2, 4])
    for _ in range(2):
        group.check_recovery(lambda: compose.follow(recover))
    check_backup(engine.volume("backups"))
    compose.follow("podman compose stop")


class Pod:
    def __init__(self, engine: Engine, stateful_set: Yaml, number: int) -> None:
        self.engine, self.name = engine, f"{stateful_set['metadata']['name']}-{number}"
        spec, service = (
            stateful_set["spec"]["template"]["spec"],
            stateful_set["spec"]["serviceName"],
        )
        [self.first], [self.main] = spec["initContainers"], spec["containers"]
        self.hosts = [f"{self.name}.{service}", service, f"{service}.default.svc"]
        self.hosts.append(f"{service}.default.svc.cluster.local")
        self.volumes = {"certificates": engine.volume("certs")}
        for claim in stateful_set["spec"]["volumeClaimTemplates"]:
            name = claim["metadata"]["name"]
            self.volumes[name] = engine.volume(f"{name}-{self.name}")
        mounts = {own["mountPath"]: self.volumes[own["name"]] for own in self.main["volumeMounts"]}
        self.sandbox = engine.sandbox(self.hosts, mounts, {})
        # The first pod has no label, as before Kubernetes 1.35.
        fields = {"metadata.name": self.name}
        fields["metadata.labels['topology.kubernetes.io/zone']"] = f"z{number}" if number else ""
        for variable in self.main["env"]:
            field = variable.get("valueFrom", {}).get("fieldRef", {}).get("fieldPath")
            value = fields[field] if field else self.expanded(variable["value"])
            self.sandbox.variables[variable["name"]] = value

    def expanded(self, text: str) -> str:
        known = self.sandbox.variables
        return re.sub(r"\$\$|\$\((\w+)\)", lambda m: known.get(m[1], m[0]) if m[1] else "$", text)

    def start(self) -> None:
        command = [self.expanded(word) for word in self.first["command"]]
        self.container, self.is_prepared = self.engine.start(self.sandbox, command), False

    def advance(self) -> None:
        if not self.is_prepared and self.container.status is not None:
            self.container.wait()
            self.container, self.is_prepared = self.engine.start(self.sandbox, ["aiond"]), True

    def passes_probes(self) -> bool:
        ports = {port["name"]: port["containerPort"] for port in self.main["ports"]}
        gets = [self.main[probe]["httpGet"] for probe in ("livenessProbe", "readinessProbe")]
        urls = [
            f"{g['scheme'].lower()}://{self.hosts[0]}:{ports[g['port']]}{g['path']}" for g in gets
        ]
        urls.append(f"https://{self.hosts[0]}:{ports['api']}/v1/status")
        own = self.sandbox.variables
        curl = ["curl", "--silent", "--fail", "--insecure", "--noproxy", "*"]
        curl += ["--cert", own["AIONCTL_CERTIFICATE"], "--key", own["AIONCTL_KEY"]]
        return all(self.container.output([*curl, url]) is not None for url in urls)


class Kubernetes:
    def __init__(self, engine: Engine, text: str) -> None:
        [own] = [part for part in yaml.safe_load_all(text) if part["kind"] == "StatefulSet"]
        self.pods = [Pod(engine, own, number) for number in range(own["spec"]["replicas"])]

    def execute(self, command: list[str]) -> str | None:
        for pod in self.pods:
            pod.advance()
        return self.pods[0].container.output(command) if self.pods[0].is_prepared else None

    def follow(self, procedure: str) -> None:
        for step in steps(procedure):
            match step:
                case ["kubectl", "apply", *_]:
                    for pod in self.pods:
                        pod.start()
                case ["kubectl", "scale", *_]:
                    for pod in self.pods:
                        pod.container.stop()
                case ["kubectl", "exec", name, "-c", "prepare", "--", *words]:
                    # As an operator would, it comes when the pod has tried to join.
                    [pod] = [pod for pod in self.pods if pod.name == name]
                    pod.container.retry(["sh", "-c", "grep -qsx sleep /proc/[0-9]*/comm"])
                    if pod.container.output(words) is None:
                        sys.exit(f"{step} has failed")


def try_kubernetes(engine: Engine, text: str) -> None:
    bootstrap, _, recover = procedures(text)
    os.chdir(engine.work)
    shell(bootstrap.partition("kubectl")[0])
    cluster = Kubernetes(engine, text)
    group, last = Group(cluster.execute), cluster.pods[-1]
    cluster.follow(bootstrap)
    group.check([1, 2, 3])
    for pod in cluster.pods:
        until(f"{pod.name} passes its probes", pod.passes_probes)
        check_backup(pod.volumes["backups"])
    for host in last.hosts:
        last.container.retry(["aionctl", "databases", "--relay", "-s", f"{host}:7400"])
    # Only a reload that fails can be seen from outside.
    key = Path(f"certs/replica-{last.name}.key").rename("key")
    until("aiond follows its files", lambda: f"{last.name}.key" in group.aionctl("status"))
    key.rename(f"certs/replica-{last.name}.key")
    # A restart keeps the member. The second loss hits one that is no initial member.
    for is_lost, number in [(False, 3), (True, 4), (False, 4), (True, 5)]:
        last.container.stop()
        if is_lost:
            shutil.rmtree(last.volumes["data"] / "data")
        last.start()
        group.check([1, 2, number])
    for name in ["first", "second"]:
        for pod in cluster.pods:
            pod.sandbox.variables["SET_ASIDE"] = name
        group.check_recovery(lambda: cluster.follow(recover))
    # The name stays in the file. Neither a missing folder nor a missing identity is an order.
    cluster.follow("kubectl scale")
    for folder in list(engine.work.glob("data-aiond-*/data/set-aside-*")):
        shutil.rmtree(folder)
    (last.volumes["data"] / "data/identity").unlink()
    cluster.follow("kubectl apply")
    group.check([1, 2, 3])
    cluster.follow("kubectl scale")


if __name__ == "__main__":
    programs, examples = (Path(path).resolve() for path in sys.argv[1:])
    os.environ["PATH"] = f"{programs}:{os.environ['PATH']}"
    with running_engine(
        ["/var/lib/aiond", "/var/backups/aiond", "/backups", "/certificates"]
    ) as own:
        try_compose(own, (examples / "compose.yaml").read_text())
        try_kubernetes(own, (examples / "kubernetes.yaml").read_text())
