"""restore: the backup has a snapshot with keys of 4 KB, and then changes of 256 bytes. It is restored without and with
the changes, in turn. Files may come from the page cache.
latency: a client makes 1,000 puts of 1 KB a second for 10 seconds, without and with a backup to the same disk, in turn.
"""
import json
import os
import re
import shutil
import sys
import tempfile
import time
from argparse import Namespace
from pathlib import Path
from statistics import median

from bench.benchmark import Benchmark, Option
from bench.harness import Member, go_program, load_generator, netcd_program, output, running

QUOTA = "--quota-backend-bytes=16000000000"


def load(member: Member, *arguments: str) -> str:
    return output(*load_generator(), *arguments, f"--endpoint={member.url}")


def spread(figures: list[float], unit: str) -> str:
    return f"{median(figures):.2f} {unit} ({min(figures):.2f} to {max(figures):.2f})"


def record(options: Namespace, work: Path) -> int:
    """Makes the backup, and returns the revision of its snapshot."""
    etcdctl, keys = netcd_program("etcdctl"), options.megabytes * 1_000_000 // 4096
    with Member(work / "member", QUOTA) as member:
        member.start(netcd_program("etcd"))
        for what, flags in (("keys", [f"--total={keys}", f"--key-space-size={keys}", "--val-size=3950"]),
                            ("changes", [f"--total={options.changes}", "--val-size=256"])):
            print(f"writing the {what}", file=sys.stderr)
            load(member, "put", "--varied", "--key-size=32", *flags)
            output(etcdctl, *member.client_flags, "backup", "run", f"--to={work}/backup", "--once")
    shutil.rmtree(member.folder)
    span, = json.loads(output(etcdctl, "backup", "list", f"--from={work}/backup", "-w", "json"))["spans"]
    # Many changes lead to another snapshot, but the restore must add all of them to the first.
    for snapshot in span["snapshots"][1:]:
        (work / "backup" / snapshot).unlink()
    return int(span["firstRevision"])


def restore(work: Path, flags: list[str]) -> tuple[float, float]:
    """Returns the seconds and the peak resident megabytes of a restore."""
    shutil.rmtree(work / "restored", ignore_errors=True)
    os.sync()
    began = time.monotonic()
    with running(netcd_program("etcdutl"), "restore", f"--from={work}/backup", f"--data-dir={work}/restored",
                 *flags) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        raise OSError("etcdutl restore has failed")
    return time.monotonic() - began, usage.ru_maxrss * 1024 / 1e6


def measure_restores(options: Namespace, work: Path) -> None:
    rows = {"no changes": [f"--to-revision={record(options, work)}"], f"{options.changes:,} changes": []}
    rounds = [{title: restore(work, flags) for title, flags in rows.items()} for _ in range(options.rounds)]
    for title in rows:
        print(f"restore, {title}: {spread([one[title][0] for one in rounds], 's')},",
              f"{max(one[title][1] for one in rounds):.0f} MB")


def measure_latency(name: str, program: Path, rounds: int) -> None:
    def p99() -> float:
        return float(re.findall(r"put p99 ms: ([0-9.]+)", load(member, "steady", "--val-size=1024"))[0])

    alone, with_backup = [], []
    with tempfile.TemporaryDirectory() as work, Member(Path(work, "member"), QUOTA) as member:
        member.start(program)
        backup = (str(netcd_program("etcdctl")), *member.client_flags, "backup", "run", f"--to={work}/backup")
        for _ in range(rounds):
            alone.append(p99())
            output(*backup, "--once")
            with running(*backup):
                with_backup.append(p99())
    print(f"p99 of puts, {name}: {spread(alone, 'ms')} alone, {spread(with_backup, 'ms')} with a backup")


def run(options: Namespace) -> bool:
    if options.only != "latency":
        with tempfile.TemporaryDirectory() as work:
            measure_restores(options, Path(work))
    if options.only != "restore":
        for name, program in (("netcd", netcd_program("etcd")), ("etcd", go_program("etcd"))):
            measure_latency(name, program, options.rounds)
    return True


BENCHMARK = Benchmark("backup", "restores of a continuous backup, and puts during one", "Go etcd", __doc__, [
    Option("--only", None, "only this part", str, ("restore", "latency")),
    Option("--megabytes", 2000, "size of the snapshot"), Option("--changes", 1_000_000, "changes after the snapshot"),
    Option("--rounds", 3, "rounds, of which the median counts"),
], run)
