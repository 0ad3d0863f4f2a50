"""Machines as kubeadm and Kubespray set them up. Each also runs a member of a second cluster, for events."""
import contextlib
import os
import re
import shutil
import subprocess
import threading
from pathlib import Path
from types import SimpleNamespace

from machines import Machine

MAIN, EVENTS = "etcd", "etcd-events"

# For clients, peers and metrics.
PORTS = {MAIN: (2379, 2380, 2381), EVENTS: (2383, 2382, 2384)}

MOUNTS = """
mkdir -p "/run/$1/upper" "/run/$1/work"
mount -t overlay -o "lowerdir=/etc,upperdir=/run/$1/upper,workdir=/run/$1/work" overlay /etc
rm -rf /etc/kubernetes /etc/etcd* /etc/default/etcd /etc/rancher /etc/systemd/system/etcd*
mount --bind "$2" /var/lib
echo
exec sleep infinity
"""

# Installed.answer is at the other end of these pipes.
SYSTEMCTL = '#!/bin/sh\necho "$*" > /var/lib/request\nexit "$(cat /var/lib/answer)"\n'


class Installed(Machine):
    """It has an /etc and a /var/lib of its own. Its members run with what their files say."""

    def __init__(self, stage, number):
        super().__init__(stage, number)
        self.disk = stage.root / "data" / self.name
        self.data, self.wal = self.disk / MAIN, self.wal and self.disk / "etcd-wal"
        self.disk.mkdir(parents=True)
        self.holder = subprocess.Popen(["unshare", "--mount", "sh", "-ec", MOUNTS, "-", self.name, self.disk],
                                       stdout=subprocess.PIPE)
        if not self.holder.stdout.readline():
            raise RuntimeError(f"could not mount the folders of {self}")
        self.enter += [f"--mount=/proc/{self.holder.pid}/ns/mnt", "env", "-C", str(stage.root)]
        self.events = SimpleNamespace(enter=self.enter, url=f"https://{self.address}:{PORTS[EVENTS][0]}", process=None)

    def outside(self, path):
        """Where the drill finds a file of this machine."""
        return Path(f"/proc/{self.holder.pid}/root{path}")

    def inside(self, path):
        return f"/var/lib/{path.name}"

    def write(self, path, text):
        self.outside(path).parent.mkdir(parents=True, exist_ok=True)
        self.outside(path).write_text(text)

    def install(self):
        folder = self.stage.folder
        for source, names in [(f"{self}/client-ca.crt", ["ca.crt"]),
                              (f"{self}/server.pem", ["server.crt", "server.key"]),
                              ("admin/client.pem", ["healthcheck-client.crt", "healthcheck-client.key"])]:
            for name in names:
                self.write(f"{self.certificates}/{name}", (folder / source).read_text())
        self.write(script := "/mnt/start/systemctl", SYSTEMCTL)
        os.chmod(script, 0o755)
        for name in "request", "answer":
            os.mkfifo(self.disk / name)
        threading.Thread(target=self.answer, daemon=True).start()
        for name in MAIN, EVENTS:
            self.write_settings(name)
        with open(self.stage.logs / f"{self}-events.log", "a") as log:
            self.events.process = subprocess.Popen(
                self.enter + self.command(EVENTS), stdout=log, stderr=log, env=self.stage.plain)

    def first_flags(self, name):
        """Both members have the same name and the same certificates."""
        client, peer, metrics = PORTS[name]
        own, files = f"https://{self.address}", self.certificates
        flags = {"name": self.name, "data-dir": f"/var/lib/{name}", "advertise-client-urls": f"{own}:{client}",
                 "listen-client-urls": f"https://127.0.0.1:{client},{own}:{client}",
                 "initial-advertise-peer-urls": f"{own}:{peer}", "listen-peer-urls": f"{own}:{peer}",
                 "initial-cluster": ",".join(f"{one}=https://{one.address}:{peer}" for one in self.stage.machines),
                 "listen-metrics-urls": f"http://127.0.0.1:{metrics}", "snapshot-count": 10000, "bcrypt-cost": 4}
        for side in "", "peer-":
            flags |= {f"{side}cert-file": f"{files}/server.crt", f"{side}key-file": f"{files}/server.key",
                      f"{side}trusted-ca-file": f"{files}/ca.crt", f"{side}client-cert-auth": "true"}
        return flags | ({"wal-dir": self.inside(self.wal)} if self.wal and name == MAIN else {})

    def client_variables(self, name):
        files = self.certificates
        return [f"ETCDCTL_ENDPOINTS=https://127.0.0.1:{PORTS[name][0]}", f"ETCDCTL_CACERT={files}/ca.crt",
                f"ETCDCTL_CERT={files}/healthcheck-client.crt", f"ETCDCTL_KEY={files}/healthcheck-client.key"]

    def answer(self):
        while True:
            verb, *_, unit = (self.disk / "request").read_text().split()
            is_known = self.systemctl(verb, unit)
            (self.disk / "answer").write_text("0" if is_known else "5")

    def shut_down(self):
        with self.turn:
            self.is_supervised = False
            if self.runs:
                self.process.terminate()
                self.process.wait(60)

    def describe_events(self):
        """The second cluster's process and files. An election writes to its log, so data counts only by its inodes."""
        data = self.disk / EVENTS
        settings = [*self.outside("/etc").glob(f"{EVENTS}*"), *self.outside("/etc").glob(f"[ks]*/**/{EVENTS}*"),
                    *self.outside(self.certificates).iterdir()]
        paths = [*settings, *self.disk.glob(f"{EVENTS}*"), *data.glob("*"), *data.glob("member/*"),
                 *data.glob("member/snap/db*"), *data.glob("member/wal/*.wal")]
        return {f"the exit code of its process on {self}": self.events.process.poll()} | {
            str(path): (stat.st_ino, stat.st_uid, stat.st_mode, path in settings and path.read_bytes())
            for path in paths for stat in [path.stat()]}


class OfKubeadm(Installed):
    """Its kubelet has not reached an API server, and so ends no pod."""

    certificates = "/etc/kubernetes/pki/etcd"
    stopped = "/etc/kubernetes/etcd.yaml.stopped"

    @property
    def left_over(self):
        """What precedes a command in a shell that has worked on the second cluster."""
        return " ".join(self.client_variables(EVENTS))

    def file(self, name):
        return f"/etc/kubernetes/manifests/{name}.yaml"

    def write_settings(self, name):
        manifest = (self.stage.checkout / "packaging/kubernetes/static-pod.yaml").read_text()
        manifest = manifest.replace("\n  name: etcd\n", f"\n  name: {name}\n").replace("NODE_ADDRESS", self.address)
        manifest = manifest.replace("/var/lib/etcd", f"/var/lib/{name}")
        if self.wal and name == MAIN:
            log = self.inside(self.wal)
            manifest = manifest.replace("  volumes:\n", f"    - {{name: wal, mountPath: {log}}}\n  volumes:\n")
            manifest += f"  - name: wal\n    hostPath: {{path: {log}, type: DirectoryOrCreate}}\n"
        flags = "".join(f"    - --{flag}={value}\n" for flag, value in self.first_flags(name).items())
        self.write(self.file(name), re.sub(r"(    - --.*\n)+", flags, manifest))

    def command(self, name=MAIN):
        return [f"{self.servers}/etcd", *re.findall(r"(?m)^    - (--.*)", self.outside(self.file(name)).read_text())]

    def start(self):
        """Whoever starts it by hand puts its manifest back."""
        with self.turn:
            if not self.outside(self.file(MAIN)).exists():
                shutil.move(self.outside(self.stopped), self.outside(self.file(MAIN)))
            super().start()

    def supervise(self):
        with self.turn, contextlib.suppress(FileNotFoundError):
            if self.is_supervised:
                super().start()

    def systemctl(self, verb, unit):
        if unit != "kubelet" or not verb.endswith("restart"):
            return False
        if self.outside(self.file(MAIN)).exists():
            self.start()
        else:
            self.is_supervised = False
        return True


class OfKubespray(Installed):
    certificates = "/etc/ssl/etcd/ssl"
    left_over = f"""sh -c 'set -a; . /etc/{EVENTS}.env; exec "$@"' -"""

    def file(self, name):
        return f"/etc/{name}.env"

    def write_settings(self, name):
        own = [f"ETCD_{flag.upper().replace('-', '_')}={value}" for flag, value in self.first_flags(name).items()]
        self.write(self.file(name), "".join(f"{line}\n" for line in own + self.client_variables(name)))
        self.write(f"/etc/systemd/system/{name}.service",
                   f"[Service]\nType=notify\nUser=root\nEnvironmentFile={self.file(name)}\n"
                   "ExecStart=/usr/local/bin/etcd\nRestart=always\n")

    def command(self, name=MAIN):
        return ["env", *self.outside(self.file(name)).read_text().split(), f"{self.servers}/etcd"]

    def systemctl(self, verb, unit):
        if unit not in PORTS or verb not in ("stop", "restart"):
            return False
        if unit == EVENTS:
            self.events.process.kill()
            self.events.process.wait()
            return True
        self.shut_down()
        if verb == "restart":
            self.start()
        return True


INSTALLERS = {"kubeadm": OfKubeadm, "kubespray": OfKubespray}
