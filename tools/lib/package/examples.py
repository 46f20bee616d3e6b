"""Usage: examples.py PROGRAMS EXAMPLES

Starts the groups of compose.yaml and kubernetes.yaml as a container engine would: each member in a
network of its own, with the command, variables and names that stand there. Pods are also restarted,
and lose their volumes. To be run by root in mount and network namespaces of its own; see trial.sh.
"""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import yaml

programs, examples = sys.argv[1:]
os.environ["PATH"] = f"{programs}:{os.environ['PATH']}"
work = tempfile.mkdtemp()
# Under nohup the pods would inherit an ignored SIGHUP, which a shell cannot trap.
if signal.getsignal(signal.SIGHUP) == signal.SIG_IGN:
    signal.signal(signal.SIGHUP, lambda *_: None)


def shell(command):
    subprocess.run(command, shell=True, check=True)


class Container:
    """A member, which finds its volume and all names where it expects them."""

    def __init__(self, name, place, hosts, command, variables):
        self.name, self.host, self.command, self.variables = name, hosts[0], command, variables
        self.volume = f"{work}/{name}"
        with open(f"{work}/hosts", "a") as file:
            file.write(f"10.9.0.{place + 2} {' '.join(hosts)}\n")
        shell(f"""
            ip netns add {name}
            ip link add name at-{name} type veth peer name eth0 netns {name}
            ip link set dev at-{name} master members up
            ip -n {name} address add 10.9.0.{place + 2}/24 dev eth0
            ip -n {name} link set dev eth0 up
            ip -n {name} link set dev lo up
            mkdir {self.volume}""")

    def execute(self, command, **options):
        mounts = f"mount --bind {work}/hosts /etc/hosts; mount --bind {self.volume} /var/lib/aiond"
        return subprocess.Popen(
            ["ip", "netns", "exec", self.name, "unshare", "--mount", "sh", "-c", f'{mounts}; exec "$@"', "sh"]
            + command, env=os.environ | self.variables, **options)

    def output(self, command):
        """None if the command fails."""
        process = self.execute(command, stdout=subprocess.PIPE, text=True)
        text, _ = process.communicate()
        return None if process.returncode else text

    def start(self):
        self.process = self.execute(self.command)

    def stop(self):
        self.process.terminate()
        if self.process.wait():
            sys.exit(f"{self.name} ended with {self.process.returncode}, not with 0")


def until(what, condition):
    end = time.monotonic() + 60
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"not so: {what}")
        time.sleep(0.2)


def check(members, probes):
    """probes: the commands that must succeed for a host."""
    for member in members:
        for probe in [["aionctl", "status", "--check"], *probes(member.host)]:
            until(f"{member.name}: {' '.join(probe)}", lambda: member.output(probe) is not None)


def run(members, probes, trial=lambda: None):
    for member in members:
        member.start()
    try:
        check(members, probes)
        trial()
        for member in members:
            member.stop()
    finally:
        for member in members:
            member.process.terminate()


def compose():
    with open(f"{examples}/compose.yaml") as file:
        services = yaml.safe_load(file)["services"]
    probe = next(iter(services.values()))["healthcheck"]["test"][1:]
    data = {"AIOND_DATA": "/var/lib/aiond"}  # As in the Containerfile.
    members = [
        Container(name, place, [name], ["aiond", *service["command"]], service["environment"] | data)
        for place, (name, service) in enumerate(services.items())]
    run(members, lambda _: [probe])


def pod(group, number, service_names):
    [container] = group["spec"]["template"]["spec"]["containers"]
    name = f"{group['metadata']['name']}-{number}"
    variables = {}

    def expanded(text):
        return re.sub(r"\$\$|\$\((\w+)\)", lambda m: variables.get(m[1], m[0]) if m[1] else "$", text)

    for variable in container["env"]:
        variables[variable["name"]] = expanded(variable.get("value", name))
    command = container.get("command", ["aiond"]) + container.get("args", [])
    hosts = [f"{name}.{group['spec']['serviceName']}", *service_names]
    return Container(name, 10 + number, hosts, [expanded(word) for word in command], variables)


def kubernetes():
    with open(f"{examples}/kubernetes.yaml") as file:
        text = file.read()
    [group] = [part for part in yaml.safe_load_all(text) if part["kind"] == "StatefulSet"]
    [container] = group["spec"]["template"]["spec"]["containers"]
    os.chdir(work)
    # The commands at the head of the file make the certificates.
    recipe = re.search(r"^#   aionctl certs ca\n.*?(?=^#   kubectl)", text, re.M | re.S)[0]
    shell(re.sub(r"^#", "", recipe, flags=re.M) + "mount --bind certs /certificates")
    service = group["spec"]["serviceName"]
    names = [service, f"{service}.default.svc", f"{service}.default.svc.cluster.local"]
    pods = [pod(group, number, names) for number in range(group["spec"]["replicas"])]
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    gets = [container[probe]["httpGet"] for probe in ("livenessProbe", "readinessProbe")]

    def probes(host):
        return [
            ["curl", "--silent", "--fail", "--insecure", "--noproxy", "*",
             f"{get['scheme'].lower()}://{host}:{ports[get['port']]}{get['path']}"] for get in gets]

    def trial():
        for name in names:
            command = ["aionctl", "databases", "--relay", "-s", f"{name}:{ports['members']}"]
            until(f"a client gets in at {name}", lambda: pods[0].output(command) is not None)
        reload_and_replace(pods, lambda: check(pods, probes))

    run(pods, probes, trial)


def reload_and_replace(pods, check_all):
    first, last = pods[0], pods[-1]

    def answer(*command):
        return json.loads(first.output(["aionctl", *command, "--json"]) or "[]")

    def check_voters(numbers):
        check_all()
        voters = [member["replica"] for member in answer("members") if member["votes"]]
        if voters != numbers:
            sys.exit(f"the voters are {voters}, not {numbers}")

    # Only a reload that fails can be seen from outside.
    os.rename(f"certs/replica-{last.name}.key", "key")
    last.process.send_signal(signal.SIGHUP)
    until("SIGHUP reaches aiond", lambda: any(server["warnings"] for server in answer("status")))
    os.rename("key", f"certs/replica-{last.name}.key")
    # A restart keeps the member. The second loss hits one that is no founder.
    for is_lost, number in [(False, 3), (True, 4), (False, 4), (True, 5)]:
        last.stop()
        if is_lost:
            shutil.rmtree(last.volume)
            os.mkdir(last.volume)
        last.start()
        check_voters([1, 2, number])


folders = ["/run/netns", "/var/lib/aiond", "/certificates"]
made = [folder for folder in folders if not os.path.isdir(folder)]
for folder in made:
    os.mkdir(folder)
try:
    shell("""
        mount -t tmpfs tmpfs /run/netns
        ip link add name members type bridge
        ip link set dev members up""")
    compose()
    kubernetes()
finally:
    # Each network is a mount below /run/netns, and `ip` may mount that folder once more.
    for folder in ("/certificates", "/run/netns", "/run/netns"):
        subprocess.run(["umount", "--lazy", folder], stderr=subprocess.DEVNULL)
    shutil.rmtree(work)
    for folder in made:
        os.rmdir(folder)
