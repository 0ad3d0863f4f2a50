"""The server starts on an empty data directory, and etcdctl calls a member of netcd; both without and with mutual TLS.
A server's time ends with its first answer, and its memory is read after some idle seconds. Most resident memory is
mapped from the page cache, so it varies by megabytes with how the program's file was written. "private" leaves that
part out. The CPU times are medians, and the sizes are the largest.
"""
import sys
import tempfile
import time
from argparse import Namespace
from collections import defaultdict
from pathlib import Path
from statistics import median

from bench.benchmark import Benchmark, Option
from bench.harness import ROOT, Member, cpu_seconds, go_program, kibibytes, netcd_program, output

IDLE_ROUNDS = 3  # The memory hardly varies.

# The kernel counts the starting process's memory towards the program's peak, so start it from a small process.
STARTER = """
import os, sys, time
streams = [(os.POSIX_SPAWN_OPEN, 1, "/dev/null", os.O_WRONLY, 0)]
begin = time.perf_counter()
_, status, usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ, file_actions=streams), 0)
print((time.perf_counter() - begin) * 1000, (usage.ru_utime + usage.ru_stime) * 1000, usage.ru_maxrss / 1024)
sys.exit(status != 0)
"""


def time_command(*command: str | Path) -> list[float]:
    """Returns the wall and CPU time in milliseconds, and the peak memory in MB."""
    return [float(word) for word in output(sys.executable, "-I", "-S", "-c", STARTER, *command).split()]


def is_healthy(member: Member) -> bool:
    with member.connect() as connection:
        connection.request("GET", "/health")
        return connection.getresponse().status == 200


def time_server(program: Path, pki: Path | None, idle_seconds: int) -> list[float]:
    """Returns the wall and CPU time in milliseconds, and the resident and private memory in MB."""
    with tempfile.TemporaryDirectory() as work, Member(Path(work, "member"), pki=pki) as member:
        began = time.perf_counter()
        member.launch(program)
        member.wait_until(lambda: is_healthy(member), pause=0.001)
        wall = (time.perf_counter() - began) * 1000
        cpu = cpu_seconds(member.pid)
        time.sleep(idle_seconds)
        return [wall, cpu * 1000, *(kibibytes(member.pid, row) / 1024 for row in ("VmRSS", "RssAnon"))]


def measure(options: Namespace, work: Path, pki: Path | None) -> None:
    servers = {"etcd": go_program("etcd"), "netcd": netcd_program("etcd")}
    runs: defaultdict[tuple[str, str], list[list[float]]] = defaultdict(list)
    # The programs take turns, so that other load on the machine affects both.
    for turn in range(options.rounds):
        for name, server in servers.items():
            runs["first answer", name].append(time_server(server, pki, options.idle if turn < IDLE_ROUNDS else 0))
    with Member(work / ("secure" if pki else "plain"), pki=pki) as member:
        member.start(servers["netcd"])
        member.put_all([("foo", b"bar")])
        for words in ["get foo", "endpoint health"] * options.rounds:
            for name, server in servers.items():
                runs[words, name].append(time_command(server.parent / "etcdctl", *member.client_flags, *words.split()))
    for (title, name), rows in runs.items():
        walls, cpus, *sizes = zip(*rows, strict=True)
        counted = IDLE_ROUNDS if title == "first answer" else options.rounds
        print(f"{title + (', TLS' if pki else ''):24}{name:6}{min(walls):7.1f} ms{median(walls):7.1f} ms"
              f"{max(walls):7.1f} ms{median(cpus):7.1f} ms"
              + "".join(f"{max(size[:counted]):7.1f} MB" for size in sizes))


def run(options: Namespace) -> bool:
    with tempfile.TemporaryDirectory() as work:
        output(ROOT / "tools/make-certs", f"{work}/pki")
        print(f"{'':30}{'shortest':>10}{'median':>10}{'longest':>10}{'CPU':>10}{'memory':>10}{'private':>10}")
        for pki in (None, Path(work, "pki")):
            measure(options, Path(work), pki)
    return True


BENCHMARK = Benchmark("startup", "the start of the server and of short etcdctl commands", "Go etcd", __doc__, [
    Option("--rounds", 20, "starts of each program"), Option("--idle", 5, "seconds before the memory is read"),
], run)
