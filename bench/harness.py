"""Finds programs and free ports, and runs members. Each process ends with its "with" block, also after a failure."""
import base64
import collections
import contextlib
import functools
import http.client
import itertools
import json
import os
import random
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NoReturn

ROOT = Path(__file__).resolve().parent.parent
PORTS = range(15000, 32000)  # Below the ephemeral range, so that no outgoing connection takes one.
_candidates = itertools.cycle(random.sample(PORTS, len(PORTS)))
_port_marks: collections.deque[socket.socket] = collections.deque(maxlen=256)


def refuse(reason: str) -> NoReturn:
    print(f"{sys.argv[0]}: {reason}", file=sys.stderr)
    sys.exit(2)


def clear_environment() -> None:
    """ETCD_CONFIG_FILE or ETCD_WAL_DIR would lead a member to the user's own data."""
    for name in [name for name in os.environ if name.startswith("ETCD")]:
        del os.environ[name]


def netcd_program(name: str) -> Path:
    path = Path(os.environ.get("NETCD_BIN") or ROOT / "artifacts/bin", name).absolute()
    return path if path.is_file() else refuse(f"{path} is missing: run ./publish")


def go_program(name: str, *, newest: bool = True) -> Path:
    """Returns a program of the newest Go etcd, or else of 3.5, which can share a data directory with netcd."""
    command = [str(ROOT / "tools/go-program"), *["--newest"] * newest, name]
    return Path(subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout.strip() or sys.exit(2))


@functools.cache
def dotnet_program(project: str, assembly: str) -> tuple[str, ...]:
    """Builds a project unless NETCD_BUILT=yes, and returns the command that runs it."""
    if os.environ.get("NETCD_BUILT") != "yes":
        build = ["dotnet", "build", project, "-c", "Release", "-v", "q", "--nologo"]
        subprocess.run(build, cwd=ROOT, stdout=sys.stderr, check=True)
    path = ROOT / project / f"bin/Release/net11.0/{assembly}.dll"
    return ("dotnet", str(path)) if path.is_file() else refuse(f"{path} is missing: build {project}")


def load_generator() -> tuple[str, ...]:
    return dotnet_program("bench/Netcd.Load", "netcd-load")


def free_port() -> int:
    """Returns a free loopback port. A socket name marks it as taken for the tests and tools that run in parallel."""
    for port in itertools.islice(_candidates, len(PORTS)):
        mark = socket.socket(socket.AF_UNIX)
        with socket.socket() as probe, contextlib.suppress(OSError):
            mark.bind(f"\0netcd-test-port-{port}")
            probe.bind(("127.0.0.1", port))
            _port_marks.append(mark)
            return port
        mark.close()
    raise OSError("no port is free")


def output(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise OSError(f"{' '.join(map(str, command))} has failed:\n{done.stdout}{done.stderr}")
    return done.stdout


@contextlib.contextmanager
def running(*command: str | Path, stderr: int | None = subprocess.DEVNULL) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=stderr, text=True) as process:
        try:
            yield process
        finally:
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=10)
            process.kill()


def kibibytes(pid: int, row: str) -> int:
    """Returns a size from /proc/PID/status."""
    return int(Path(f"/proc/{pid}/status").read_text().split(f"{row}:")[1].split()[0])


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time of all threads of a process, including those that have ended."""
    return time.clock_gettime(~pid << 3 | 2)  # The id that clock_getcpuclockid computes.


def encode(data: str | bytes) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def field(number: int, content: bytes) -> bytes:
    """Returns a field of Protocol Buffers with less than 16,384 bytes."""
    size = len(content)
    return bytes([number << 3 | 2, size] if size < 128 else [number << 3 | 2, size & 127 | 128, size >> 7]) + content


def p99(ordered: Sequence[float]) -> float:
    return ordered[len(ordered) * 99 // 100]


class Member:
    """A data directory with its ports, on which programs can take turns. The certificates are from tools/make-certs."""

    def __init__(self, folder: Path, *flags: str, pki: Path | None = None, timeout: float = 60) -> None:
        self.folder, self.log, self.database = folder, folder.with_suffix(".log"), folder / "member/snap/db"
        self.flags, self.timeout, self.port = flags, timeout, free_port()
        self.url = f"{'https' if pki else 'http'}://127.0.0.1:{self.port}"
        self.peer_url = f"http://127.0.0.1:{free_port()}"
        self.client_flags = [f"--endpoints={self.url}"]
        self.process: subprocess.Popen[bytes] | None = None
        self.tls = ssl.create_default_context(cafile=pki / "ca.crt") if pki else None
        if self.tls:
            client = f"{pki}/apiserver-etcd-client"
            self.tls.load_cert_chain(f"{client}.crt", f"{client}.key")
            self.client_flags += [f"--cacert={pki}/ca.crt", f"--cert={client}.crt", f"--key={client}.key"]
            self.flags += (f"--cert-file={pki}/server.crt", f"--key-file={pki}/server.key", "--client-cert-auth=true",
                           f"--trusted-ca-file={pki}/ca.crt")

    def __enter__(self) -> "Member":
        return self

    def __exit__(self, *_: object) -> None:
        self.stop(signal.SIGKILL)

    @property
    def pid(self) -> int:
        assert self.process
        return self.process.pid

    def launch(self, *command: str | Path, cluster: Sequence["Member"] = ()) -> None:
        """Starts the server without waiting for it. The command ends with the program."""
        peers = ",".join(f"{member.folder.name}={member.peer_url}" for member in cluster or [self])
        environment = {**os.environ, "TMPDIR": str(self.folder.parent)}  # A killed netcd leaves a socket there.
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                [*command, f"--name={self.folder.name}", f"--data-dir={self.folder}", f"--initial-cluster={peers}",
                 f"--listen-client-urls={self.url}", f"--advertise-client-urls={self.url}",
                 f"--listen-peer-urls={self.peer_url}", f"--initial-advertise-peer-urls={self.peer_url}", *self.flags],
                stdout=log, stderr=log, env=environment)

    def wait_until(self, condition: Callable[[], object], pause: float = 0.01) -> None:
        """Repeats a request to the starting server until it succeeds and returns a true value."""
        end = time.monotonic() + self.timeout
        while self.process and self.process.poll() is None and time.monotonic() < end:
            with contextlib.suppress(OSError, http.client.HTTPException):
                if condition():
                    return
            time.sleep(pause)
        raise OSError(f"the member {self.folder.name} does not serve:\n{self.log.read_text()[-2000:]}")

    def start(self, *command: str | Path) -> None:
        self.launch(*command)
        self.wait_until(lambda: self.ask("kv/range", key="AA=="))

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        if self.process:
            self.process.send_signal(how)
            self.process.wait(self.timeout)
            self.process = None

    def connect(self) -> contextlib.closing[http.client.HTTPConnection]:
        if self.tls:
            return contextlib.closing(
                http.client.HTTPSConnection("127.0.0.1", self.port, timeout=self.timeout, context=self.tls))
        return contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=self.timeout))

    def ask(self, route: str, over: http.client.HTTPConnection | None = None, **request: object) -> Any:
        """Calls the JSON gateway over the given connection, or over a new one."""
        with contextlib.nullcontext(over) if over else self.connect() as connection:
            connection.request("POST", f"/v3/{route}", json.dumps(request))
            answer = connection.getresponse()
            if answer.status != 200:
                raise OSError(f"{route}: {answer.read().decode()}")
            return json.load(answer)

    def metric(self, name: str) -> float:
        """Returns 0 if the member has no such metric."""
        with self.connect() as connection:
            connection.request("GET", "/metrics")
            lines = connection.getresponse().read().decode().splitlines()
        return next((float(line.split()[1]) for line in lines if line.startswith(f"{name} ")), 0)

    def put_all(self, pairs: Iterable[tuple[str, bytes]]) -> int:
        """Writes keys in one transaction, and returns its revision."""
        puts = [{"requestPut": {"key": encode(key), "value": encode(value)}} for key, value in pairs]
        return int(self.ask("kv/txn", success=puts)["header"]["revision"])

    @contextlib.contextmanager
    def timed_puts(self, keys: Iterator[str], value: bytes, pause: float, clients: int = 1) -> Iterator[list[float]]:
        """Puts keys during a "with" block. Afterwards, the list has the milliseconds of the puts, shortest first."""
        stop = threading.Event()
        waits: list[float] = []

        def write() -> None:
            began = None  # A put that fails counts until one succeeds.
            with self.connect() as connection:
                while not stop.wait(pause) or not (waits or began):
                    began = began or time.monotonic()
                    try:
                        self.ask("kv/put", connection, key=encode(next(keys)), value=encode(value))
                        waits.append((time.monotonic() - began) * 1000)
                        began = None
                    except OSError as error:
                        print(f"a put failed: {error}", file=sys.stderr)
                        connection.close()
            if began:
                waits.append((time.monotonic() - began) * 1000)

        with ThreadPoolExecutor(clients) as pool:
            writers = [pool.submit(write) for _ in range(clients)]
            try:
                yield waits
            finally:
                stop.set()
        for writer in writers:
            writer.result()
        waits.sort()
