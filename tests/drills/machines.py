"""A member on a machine of its own, in each of the layouts."""
import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import threading
import time

DOMAIN = "pods.test"


def ip(*lines, space=None):
    subprocess.run(["ip", *(["-n", space] if space else []), "-batch", "-"],
                   input="\n".join(lines), text=True, check=True)


class Machine:
    """A member with flags: kubeadm's, the same with two CAs, or without TLS and with a separate HTTP port."""

    def __init__(self, stage, number):
        self.stage, self.name, self.address = stage, f"m-{number}", f"192.0.2.{10 + number}"
        self.host = f"{self.name}.{DOMAIN}" if stage.scenario.layout == "chart" else self.address
        self.scheme = "http" if stage.scenario.layout == "http-port" else "https"
        self.url, self.peer_url = (f"{self.scheme}://{self.host}:{port}" for port in (2379, 2380))
        self.data = stage.root / "data" / self.name
        self.wal = stage.root / "wal" / self.name if stage.scenario.wal_dir else None
        self.log = stage.logs / f"{self.name}.log"
        self.process, self.is_supervised, self.network, self.settings = None, False, "hub", {}
        self.servers, self.has_http_port = stage.servers, True
        # More flags, and a command that runs the member, such as prlimit.
        self.more_flags, self.wrapper = stage.scenario.flags, []
        # What its unit runs in place of its command, as far as etcdctl --node can see.
        self.start_script = None
        self.turn = threading.RLock()
        self.enter = ["nsenter", f"--net=/run/netns/{self.name}"]
        ip(f"netns add {self.name}", f"link add {self.name} type veth peer name eth0 netns {self.name}",
           f"link set {self.name} master hub up")
        ip(f"address add {self.address}/24 dev eth0", "link set eth0 up", "link set lo up", space=self.name)

    def __repr__(self):
        return self.name

    @property
    def runs(self):
        return self.process is not None and self.process.poll() is None

    @property
    def segments(self):
        return [path for path in (self.wal or self.data / "member/wal").glob("*.wal") if path.is_file()]

    def connect(self, network):
        """Plugs it into the bridge "hub" or "island", or into none."""
        self.network = network
        ip(f"link set {self.name} {f'master {network}' if network else 'nomaster'}")

    def start(self):
        with self.turn, open(self.log, "a") as log:
            if not self.runs:
                self.process = subprocess.Popen(
                    self.enter + self.wrapper + self.command(), stdout=log, stderr=log, env=self.stage.plain)

    def supervise(self):
        with self.turn:
            if self.is_supervised:
                self.start()

    def stop(self):
        with self.turn:
            self.is_supervised = False
            if self.runs:
                self.process.kill()
                self.process.wait()

    def shut_down(self):
        """Unlike a kill, this brings the database up to date."""
        self.is_supervised = False
        for pid in subprocess.check_output(["ip", "netns", "pids", self.name]).split():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGTERM)
        self.process.wait(60)

    def wipe(self, with_log=True):
        self.stop()
        for path in filter(None, (self.data, with_log and self.wal)):
            shutil.rmtree(path, ignore_errors=True)

    def install(self):
        """Called before the first start, when the certificates exist."""

    def has_served(self):
        """Called when the member is ready."""

    def held_bytes(self):
        """The start of its files, which is all that a drill fills."""
        found = b""
        for path in [*self.segments, *self.data.glob("member/snap/db")]:
            with open(path, "rb") as file:
                found += file.read(1 << 20)
        return found

    def command(self):
        founders = ",".join(f"{one.name}={one.peer_url}" for one in self.stage.machines)
        flags = [f"--name={self.name}", f"--data-dir={self.data}", *self.flags(),
                 f"--initial-cluster={self.settings.get('ETCD_INITIAL_CLUSTER', founders)}",
                 f"--initial-cluster-state={self.settings.get('ETCD_INITIAL_CLUSTER_STATE', 'new')}",
                 "--listen-metrics-urls=http://127.0.0.1:2381", "--snapshot-count=10000", "--bcrypt-cost=4",
                 *([f"--wal-dir={self.wal}"] if self.wal else []), *self.more_flags]
        # Go etcd would add up the URLs of a repeated flag.
        return [f"{self.servers}/etcd", *{flag.partition("=")[0]: flag for flag in flags}.values()]

    def flags(self):
        flags = [f"--advertise-client-urls={self.url}", f"--initial-advertise-peer-urls={self.peer_url}",
                 f"--listen-client-urls={self.scheme}://127.0.0.1:2379,{self.scheme}://{self.address}:2379",
                 f"--listen-peer-urls={self.scheme}://{self.address}:2380"]
        if self.scheme == "http":
            return flags + [f"--listen-client-http-urls=http://{self.address}:2382"] * self.has_http_port
        # kubeadm has one CA for clients and peers.
        own, of_clients = self.stage.folder / self.name, ("server", "client")
        sides = {"": of_clients, "peer-": ("peer", "peer") if self.stage.scenario.layout == "two-cas" else of_clients}
        return flags + [flag for side, (pair, authority) in sides.items() for flag in (
            f"--{side}cert-file={own}/{pair}.pem", f"--{side}key-file={own}/{pair}.pem",
            f"--{side}trusted-ca-file={own}/{authority}-ca.crt", f"--{side}client-cert-auth=true")]


class InitMachine(Machine):
    """A member of etcdutl init. It runs the commands of its unit, except those that change owners."""

    def unit_commands(self, key):
        unit = (self.stage.root / "etc" / self.name / "etcd.service").read_text()
        lines = re.findall(rf"^{key}=[-+]?(.*)", unit.replace("$$", "$"), re.M)
        return [shlex.join(shlex.split(line)) for line in lines if not line.startswith(("chown", "install"))]

    def command(self):
        # Only Go etcd needs the unit's guard. netcd must do without.
        before = self.unit_commands("ExecStartPre") if self.stage.scenario.server == "go" else []
        return ["sh", "-c", " && ".join([*before, f"exec {self.stage.servers}/{self.unit_commands('ExecStart')[0]}"])]

    def has_served(self):
        for line in self.unit_commands("ExecStartPost") if self.stage.scenario.server == "go" else []:
            subprocess.run(line, shell=True, check=True)


class Pod(Machine):
    """A pod of the chart, which its kubelet restarts."""

    def __init__(self, stage, number):
        super().__init__(stage, number)
        self.volume, self.data = self.data, self.data / "data"
        if stage.scenario.extra == "full-volume" and number == stage.scenario.first:
            subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "-o", "size=512m", "none", self.volume], check=True)

    def leave_room(self, free):
        """Resizes the volume of "full-volume"."""
        size = shutil.disk_usage(self.volume).used + free
        subprocess.run(["mount", "-o", f"remount,size={size}", self.volume], check=True)

    def variables(self):
        return ["env", f"DOMAIN={DOMAIN}", f"ETCD_NAME={self.name}", f"ETCD_DATA_DIR={self.data}",
                *(f"{name}={value}" for name, value in self.stage.credentials.items()),
                "ETCDCTL_ENDPOINTS=https://127.0.0.1:2379"]

    def command(self):
        self.is_supervised = True
        self.volume.mkdir(parents=True, exist_ok=True)
        return [*self.variables(), "unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c",
                'mount -t tmpfs none /tmp && exec sh /mnt/start/start.sh "$@"', "-", "etcd", *self.flags(),
                "--listen-metrics-urls=http://0.0.0.0:2381", "--peer-skip-client-san-verification=true"]

    def stop(self):
        super().stop()
        # The pod's processes end a moment after their parent.
        while subprocess.check_output([*self.enter, "ss", "-Hltn"]):
            time.sleep(0.1)

    def wipe(self):
        self.stop()
        shutil.rmtree(self.volume)
