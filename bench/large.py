"""The programs take turns on one data directory, so Go etcd is 3.5. Each server needs its etcdctl and etcdutl next to
it. Values have 4 KB. Two "bare" rows show what the machine needs for the same bytes. During the long operations, one
client puts a key every 2 ms. A stall delays only one of its puts, so read the p99 together with the longest. Only the
benchmark's own files are dropped from the page cache. TMPDIR needs 2 GB and 2.2 times the size, or 3.2 times with the
step "restore".
"""
import shutil
import sys
import tempfile
from argparse import Namespace
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import median

from bench.benchmark import BEFORE, GO, NO_GO, Benchmark, Option, amount
from bench.harness import Member, encode, go_program, netcd_program, refuse
from bench.large_steps import ONLY_WITH_NETCD, STEPS, VALUE, Steps, key, large_member
from bench.machine import GIGABYTE, memory_limit

KEYS_PER_TRANSACTION = 128
KEYS_PER_BATCH = 16 * KEYS_PER_TRANSACTION


def fill(member: Member, size: float) -> int:
    """Writes keys until the database has that many bytes, and returns their number."""
    def write(first: int) -> None:
        member.put_all((key(number), VALUE) for number in range(first, first + KEYS_PER_TRANSACTION))

    keys = 0
    with ThreadPoolExecutor(4) as pool:
        while (done := member.database.stat().st_size) < size or not keys:
            if keys % (64 * KEYS_PER_BATCH) == 0:
                print(f"filling: {done / GIGABYTE:.1f} GB", file=sys.stderr)
            list(pool.map(write, range(keys, keys + KEYS_PER_BATCH, KEYS_PER_TRANSACTION)))
            keys += KEYS_PER_BATCH
    return keys


def outgrow_log(member: Member) -> None:
    """A joining member gets a snapshot only if the log no longer has the first entry."""
    with member.connect() as connection:
        while (member.folder / f"member/wal/{0:016}-{0:016}.wal").exists():
            member.ask("kv/put", connection, key=encode(key(-1)), value=encode("v"))


def measure(options: Namespace, servers: dict[str, Path], member: Member, keys: int, limited: list[str]) -> None:
    table: defaultdict[tuple[str, str], defaultdict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    for number in range(options.rounds):
        for name, server in servers.items():
            steps = Steps(member, keys, server, options.memory, limited)
            steps.forget_own_reads()
            steps.start()
            for label, step in (STEPS[one] for one in options.only if name == "netcd" or one not in ONLY_WITH_NETCD):
                for unit, figure in step(steps).items():
                    print(f"round {number + 1}, {name}, {label}: {unit} {figure:.2f}", file=sys.stderr)
                    table[label, unit][name].append(figure)
            member.stop()
    title = f"{member.database.stat().st_size / GIGABYTE:.2f} GB, {keys:,} keys"
    print(f"{title:56}" + "".join(f"{name:>9}{'worst':>9}" for name in servers))
    for (label, unit), cells in table.items():
        row = [f"{median(cells[name]):9.2f}{max(cells[name]):9.2f}" if cells[name] else " " * 18 for name in servers]
        print(f"{label:32}{unit:24}{''.join(row)}")


def step_names(text: str) -> list[str]:
    if unknown := set(text.split(",")) - set(STEPS):
        refuse(f"no step is called {', '.join(sorted(unknown))}. The steps are: {', '.join(STEPS)}")
    return [name for name in STEPS if name in text.split(",")]


def run(options: Namespace) -> bool:
    if options.gigabytes < 0.5 and "join" in options.only:
        refuse("the step join needs --gigabytes=0.5 or more: with less, a new member may get no snapshot")
    if options.memory and options.memory < 0.1:
        refuse("--memory must be at least 0.1")
    needed = (3.2 if "restore" in options.only else 2.2) * options.gigabytes + 2
    if (free := shutil.disk_usage(tempfile.gettempdir()).free / GIGABYTE) < needed:
        refuse(f"{tempfile.gettempdir()} has {free:.1f} GB free, but this size needs {needed:.1f} GB")
    go = None if options.no_go else options.go or go_program("etcd", newest=False)
    servers = {"etcd": go, "before": options.before, "netcd": netcd_program("etcd")}
    with (tempfile.TemporaryDirectory(prefix="large.") as work, memory_limit(options.memory) as limited,
          large_member(Path(work, "first")) as member):
        member.start(*limited, netcd_program("etcd"))
        keys = fill(member, options.gigabytes * GIGABYTE)
        if "join" in options.only:
            outgrow_log(member)
        member.stop()
        measure(options, {name: path for name, path in servers.items() if path}, member, keys, limited)
    return True


BENCHMARK = Benchmark("large", "restart, join, snapshot and defragmentation of a store", "Go etcd", __doc__, [
    Option("--gigabytes", 0.8, "size of the database file", amount),
    Option("--only", ",".join(STEPS), "the steps to run", step_names),
    Option("--rounds", 1, "rounds, of which the median and the worst are printed"), GO, NO_GO, BEFORE,
    Option("--memory", None, "limit for each member in GB, including its page cache; needs root", amount),
], run)
