"""Usage: examples.py PROGRAMS EXAMPLES

Starts the groups of compose.yaml and kubernetes.yaml as a container engine would: each member in a
network of its own, with the arguments, variables and names that stand there. To be run by root in
mount and network namespaces of its own; see trial.sh.
"""
import os
import shutil
import subprocess
import sys
import tempfile
import time

import yaml

programs, examples = sys.argv[1:]
aionctl = f"{programs}/aionctl"
work = tempfile.mkdtemp()


def shell(command):
    subprocess.run(command, shell=True, check=True)


def within(name, folder, command, variables, **options):
    """A command in the network of a member, which finds its data and all names where it expects them."""
    mounts = f"mount --bind {work}/hosts /etc/hosts; mount --bind {folder} /var/lib/aiond"
    return subprocess.Popen(
        ["ip", "netns", "exec", name, "unshare", "--mount", "sh", "-c", f'{mounts}; exec "$@"', "sh"]
        + command, env=os.environ | variables, **options)


def succeeds(name, command, variables):
    process = within(name, f"{work}/{name}", command, variables, stdout=subprocess.DEVNULL)
    return process.wait() == 0


def run(members, probes):
    """members: by name their host, arguments and variables; probes: commands for each of them."""
    hosts = [host for host, _, _ in members.values()]
    with open(f"{work}/hosts", "w") as file:
        file.writelines(f"10.9.0.{place + 2} {host}\n" for place, host in enumerate(hosts))
    processes = []
    for place, (name, (_, arguments, variables)) in enumerate(members.items()):
        shell(f"""
            ip netns add {name}
            ip link add name at-{name} type veth peer name eth0 netns {name}
            ip link set dev at-{name} master members up
            ip -n {name} address add 10.9.0.{place + 2}/24 dev eth0
            ip -n {name} link set dev eth0 up
            ip -n {name} link set dev lo up
            mkdir {work}/{name}""")
        command = [f"{programs}/aiond", *arguments]
        processes.append(within(name, f"{work}/{name}", command, variables))
    end = time.monotonic() + 60
    try:
        for name, (host, _, variables) in members.items():
            for probe in [[aionctl, "status", "--check"], *probes(host)]:
                while not succeeds(name, probe, variables):
                    if time.monotonic() > end:
                        sys.exit(f"{name} is not well: {' '.join(probe)}")
                    time.sleep(0.2)
    finally:
        for process in processes:
            process.terminate()
    if any(process.wait() for process in processes):
        sys.exit("a member did not end with 0")


def compose():
    with open(f"{examples}/compose.yaml") as file:
        services = yaml.safe_load(file)["services"]
    test = next(iter(services.values()))["healthcheck"]["test"]
    probe = [f"{programs}/{test[1]}", *test[2:]]
    data = {"AIOND_DATA": "/var/lib/aiond"}  # As in the Containerfile.
    members = {
        name: (name, service["command"], service["environment"] | data)
        for name, service in services.items()}
    run(members, lambda _: [probe])


def kubernetes():
    with open(f"{examples}/kubernetes.yaml") as file:
        [group] = [part for part in yaml.safe_load_all(file) if part["kind"] == "StatefulSet"]
    [container] = group["spec"]["template"]["spec"]["containers"]
    os.chdir(work)
    shell(f"{aionctl} certs ca && mount --bind certs /certificates")
    members = {}
    for number in range(group["spec"]["replicas"]):
        name = f"{group['metadata']['name']}-{number}"
        host = f"{name}.{group['spec']['serviceName']}"
        shell(f"{aionctl} certs replica {name} --host {host}")
        variables = {
            variable["name"]: variable["value"].replace("$(POD)", name)
            for variable in container["env"] if "value" in variable}
        arguments = [argument.replace("$(POD)", name) for argument in container["args"]]
        members[name] = (host, arguments, variables)
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    gets = [container[probe]["httpGet"] for probe in ("livenessProbe", "readinessProbe")]
    run(members, lambda host: [
        ["curl", "--silent", "--fail", "--insecure",
         f"{get['scheme'].lower()}://{host}:{ports[get['port']]}{get['path']}"] for get in gets])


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
