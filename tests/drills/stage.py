"""The machines of one drill, their network, and a client of Go's etcdctl that shares no code with netcd."""
import json
import os
import re
import shutil
import subprocess
import threading
import time
from pathlib import Path

from installers import INSTALLERS
from machines import InitMachine, Machine, Pod, ip


def until(test, seconds=60):
    limit = time.monotonic() + seconds
    while not (result := test()) and time.monotonic() < limit:
        time.sleep(0.3)
    return result


def need(result, what):
    if not result:
        raise RuntimeError(f"could not {what}")
    return result


class Stage:
    def __init__(self, scenario, root, logs, programs, go, checkout):
        self.scenario, self.logs, self.go, self.checkout = scenario, logs, go, checkout
        self.began = time.monotonic()

        # In a drill for doctor, the machine on which the operator uses --node.
        self.desk = None

        # Pods have a /tmp of their own, so everything moves to /mnt.
        (root / "bin").mkdir()
        for mount in ["--bind", programs, root / "bin"], ["--rbind", root, "/mnt"], ["-t", "tmpfs", "none", "/run"]:
            subprocess.run(["mount", *mount], check=True)
        self.root = Path("/mnt")
        self.folder = self.root / "cluster"
        self.servers = go if scenario.server == "go" else self.root / "bin"
        self.plain = {name: value for name, value in os.environ.items() if name.startswith("DOTNET_")}
        self.plain |= {"PATH": f"/mnt/bin:/mnt/start:{os.environ['PATH']}", "HOME": "/mnt"}
        ip("link set lo up", "link add hub type bridge", "link add island type bridge", "link set hub up",
           "link set island up", "address add 192.0.2.1/24 dev hub")
        kind = INSTALLERS.get(scenario.installer) or {"init": InitMachine, "chart": Pod}.get(scenario.layout, Machine)
        self.machines = [kind(self, number) for number in range(scenario.size)]
        self.credentials = {} if scenario.layout == "http-port" else {
            f"ETCDCTL_{name}": f"{self.folder}/admin/{file}"
            for name, file in [("CACERT", "client-ca.crt"), ("CERT", "client.pem"), ("KEY", "client.pem")]}

    def __getitem__(self, name):
        return next(one for one in self.machines if one.name == name)

    def named(self, text):
        """The machines that a text names, also by their addresses."""
        return [one for word in re.findall(r"m-\d|192\.0\.2\.\d+", text) for one in self.machines
                if word in (one.name, one.address)]

    def note(self, text):
        with open(self.logs / "transcript", "a") as file:
            print(f"[{time.monotonic() - self.began:.1f}] {text}", file=file)

    def found(self):
        members = ",".join(f"{one.name}={one.host}" for one in self.machines)
        names = [f"--extra-hosts={','.join(f'{one}.peers.test' for one in self.machines)}"] * (
            self.scenario.job == "doctor")
        subprocess.run(["etcdutl", "init", f"--members={members}", f"--out={self.folder}", "--config-root=/mnt/etc",
                        "--data-root=/mnt/data", *names], env=self.plain, check=True, stdout=subprocess.DEVNULL)
        (self.root / "wal").mkdir()
        if self.scenario.layout == "chart":
            self.install_chart()
        for one in self.machines:
            with open(self.folder / one.name / "etcd.yaml", "a") as file:
                file.write(f"wal-dir: {one.wal}\n" if one.wal else "")
            self.copy(self.folder / one.name, self.root / "etc")
            one.install()
            one.start()
        threading.Thread(target=self.supervise, daemon=True).start()
        for one in self.machines:
            need(self.awaits(one, 120), f"start {one}")
            one.has_served()
        if self.scenario.auth:
            self.ask(self.machines[0], "user", "add", "root:secret", seconds=20)
            need(until(lambda: self.ask(self.machines[0], "auth", "enable", seconds=20)), "enable auth")
            self.credentials = self.credentials or {"ETCDCTL_USER": "root:secret"}

    def install_chart(self):
        shutil.copytree(self.checkout / "packaging/kubernetes/chart/files", self.root / "start")
        (self.root / "start/wget").symlink_to(shutil.which("busybox"))
        (self.root / "start/members").write_text(" ".join(one.name for one in self.machines) + "\n")
        (self.root / "hosts").write_text("".join(f"{one.address} {one.host}\n" for one in self.machines))
        subprocess.run(["mount", "--bind", self.root / "hosts", "/etc/hosts"], check=True)

    def supervise(self):
        while True:
            time.sleep(3)
            for one in self.machines:
                one.supervise()

    @staticmethod
    def copy(source, parent):
        """Copies a folder as rsync does, with a rename for each file."""
        shutil.copytree(source, Path(parent, Path(source).name), dirs_exist_ok=True,
                        copy_function=lambda old, new: os.replace(shutil.copy(old, f"{new}.part"), new))

    def ask(self, machine, *arguments, seconds=2):
        """Returns the answer of a member to a client on its machine; None after a failure."""
        done = subprocess.run(
            [*machine.enter, self.go / "etcdctl", f"--endpoints={machine.url}", f"--dial-timeout={seconds}s",
             f"--command-timeout={seconds}s", "-w", "json", *arguments],
            env=self.plain | self.credentials, capture_output=True, text=True)
        if done.returncode != 0:
            return None
        return json.loads(done.stdout) if done.stdout.startswith(("{", "[")) else done.stdout or True

    def serves(self, machine):
        return machine.runs and self.ask(machine, "get", "x")

    def awaits(self, machine, seconds=60):
        """Whether the member serves before it exits, or the time is up."""
        def has_ended():
            return not machine.runs and not machine.is_supervised

        return until(lambda: has_ended() or self.serves(machine), seconds) and not has_ended()

    def is_whole(self):
        """Whether all members serve, and in one term, which two clusters would not."""
        terms = set()
        for one in sorted(self.machines, key=lambda one: one.runs):
            if one.network != "hub" or not (answer := self.serves(one)):
                return False
            terms.add(answer["header"]["raft_term"])
        return len(terms) == 1
