"""The steps of the benchmark of large stores. Each begins and ends with a serving member."""
import contextlib
import hashlib
import itertools
import os
import random
import shutil
import signal
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from bench.harness import Member, encode, kibibytes, output, p99
from bench.machine import GIGABYTE, copy_whole, memory_limit, read_whole, uncache

VALUE = random.Random(1).randbytes(4096)
Figures = dict[str, float]


def key(number: int) -> str:
    """Consecutive numbers give keys that are far apart, as the names of pods are."""
    return f"/registry/things/{hashlib.sha1(str(number).encode()).hexdigest()[:24]}"


def large_member(folder: Path, *flags: str) -> Member:
    return Member(folder, f"--quota-backend-bytes={1 << 40}", "--snapshot-count=10000", *flags, timeout=1200)


def check_value(answer: Any) -> bool:
    if [pair["value"] for pair in answer.get("kvs", [])] != [encode(VALUE)]:
        sys.exit("bench/run large: a value is wrong")
    return True


def timed(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def own_memory(member: Member) -> Figures:
    """Returns the memory without that of mapped files."""
    return {"memory, MB": kibibytes(member.pid, "RssAnon") / 1000}


def major_faults(pid: int) -> int:
    return int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[9])


class Steps:
    def __init__(self, member: Member, keys: int, server: Path, memory: float | None, limited: list[str]) -> None:
        self.member, self.keys, self.server, self.memory, self.limited = member, keys, server, memory, limited
        self.work = member.folder.parent

    def start(self, *flags: str) -> None:
        self.member.launch(*self.limited, self.server, *flags)
        self.member.wait_until(lambda: check_value(self.member.ask("kv/range", key=encode(key(0)))))

    def forget_own_reads(self) -> None:
        """Under a memory limit, only the member may fill the page cache."""
        if self.memory:
            uncache(self.member.folder)

    def settle(self) -> None:
        """A virtual machine may return free memory to its host after a while. Filling it again is much slower."""
        os.sync()
        time.sleep(2 + self.member.database.stat().st_size / GIGABYTE / 2)

    def with_puts(self, work: Callable[[], object]) -> Figures:
        """Times long work and the puts during it. Without a memory limit, the database is in the cache."""
        if not self.memory:
            read_whole(self.member.database)
        self.settle()
        with self.member.timed_puts(itertools.repeat(key(-1)), b"v", 0.002) as waits:
            seconds = timed(work)
        return {"s": seconds, "p99 of puts, ms": p99(waits), "longest put, ms": waits[-1]}

    def overwrite(self) -> int:
        """Rewrites about a hundredth of the keys. Their old records lie in short runs all over the file."""
        for first in range(random.randrange(400), self.keys - 4, 400):
            revision = self.member.put_all((key(number), VALUE) for number in range(first, first + 4))
        return revision

    def plain_read(self) -> Figures:
        self.member.stop()
        uncache(self.member.folder)
        self.settle()
        seconds = timed(lambda: read_whole(self.member.database))
        self.forget_own_reads()
        self.start()
        return {"s": seconds}

    def copy(self) -> Figures:
        figures = self.with_puts(lambda: copy_whole(self.member.database, self.work / "copy"))
        (self.work / "copy").unlink()
        self.forget_own_reads()
        return figures

    def restart(self, how: signal.Signals = signal.SIGTERM, scans: bool = False, is_cached: bool = False) -> Figures:
        self.member.stop(how)
        for checkpoint in self.member.folder.glob("member/*.checkpoint") if scans else []:
            checkpoint.unlink()
        if not is_cached:
            uncache(self.member.folder)
        elif not self.memory:
            read_whole(self.member.database)
        self.settle()
        return {"s": timed(self.start), **own_memory(self.member)}

    def kill(self) -> Figures:
        self.overwrite()
        time.sleep(2.5)
        return self.restart(signal.SIGKILL)

    def read(self) -> Figures:
        time.sleep(5)  # After a start from a checkpoint, netcd reads the file in the background.
        with self.member.connect() as connection:
            def read_one() -> None:
                check_value(self.member.ask("kv/range", connection, key=encode(key(random.randrange(self.keys)))))

            times = [timed(read_one) * 1000 for _ in range(2000)]
        return {"median, ms": statistics.median(times), "longest, ms": max(times)}

    def scrub(self) -> Figures:
        """A client reads 10,000 keys in turn during one scrub, and rests during the next. A page that the scrub has
        evicted costs a major fault, which also reads its neighbours."""
        def last_scrub() -> float:
            return self.member.metric("netcd_last_scrub_timestamp_seconds")

        def until_next_scrub(work: Callable[[], object]) -> None:
            last, limit = last_scrub(), time.monotonic() + 1200
            while last_scrub() == last:
                if time.monotonic() > limit:
                    sys.exit("bench/run large: no scrub has ended")
                work()

        def read_hot_keys() -> None:
            with self.member.connect() as connection:
                for number in range(min(self.keys, 10_000)):
                    check_value(self.member.ask("kv/range", connection, key=encode(key(number))))

        def faults_in(work: Callable[[], object]) -> int:
            before = major_faults(self.member.pid)
            work()
            return major_faults(self.member.pid) - before

        self.member.stop()
        uncache(self.member.folder)
        self.start("--scrub-interval=15s")
        until_next_scrub(lambda: time.sleep(0.2))
        read_hot_keys()
        busy = faults_in(lambda: until_next_scrub(read_hot_keys))
        alone = faults_in(lambda: until_next_scrub(lambda: time.sleep(0.2)))
        rested = faults_in(read_hot_keys)
        self.member.stop()
        self.start()
        return {"with the client": busy, "without it": alone, "in its next 10,000 reads": rested}

    def join(self) -> Figures:
        with (memory_limit(self.memory) as limited,
              large_member(self.work / "new", "--initial-cluster-state=existing") as new):
            def has_data() -> bool:
                answer = new.ask("kv/range", key=encode(key(0)), serializable=True)
                return "kvs" in answer and check_value(answer)  # A new member may answer before it has the data.

            def work() -> None:
                new.launch(*limited, self.server, cluster=[self.member, new])
                new.wait_until(has_data)

            added = self.member.ask("cluster/member/add", peerURLs=[new.peer_url], isLearner=True)["member"]["ID"]
            figures = self.with_puts(work)
        shutil.rmtree(new.folder)
        with contextlib.suppress(OSError):
            self.member.ask("cluster/member/remove", ID=added)
        return figures

    def write_snapshot(self) -> None:
        output(self.server.with_name("etcdctl"), *self.member.client_flags, "snapshot", "save", self.work / "snapshot")

    def save(self) -> Figures:
        figures = self.with_puts(self.write_snapshot)
        (self.work / "snapshot").unlink()
        return figures

    def restore(self) -> Figures:
        """The snapshot is in the page cache."""
        snapshot, restored = self.work / "snapshot", self.work / "restored"
        self.write_snapshot()
        read_whole(snapshot)
        self.settle()
        etcdutl = self.server.with_name("etcdutl")
        seconds = timed(lambda: output(etcdutl, "snapshot", "restore", snapshot, f"--data-dir={restored}"))
        snapshot.unlink()
        shutil.rmtree(restored)
        return {"s": seconds}

    def compact(self) -> Figures:
        revision = self.overwrite()
        return self.with_puts(lambda: self.member.ask("kv/compaction", revision=revision, physical=True))

    def defragment(self) -> Figures:
        return self.with_puts(lambda: self.member.ask("maintenance/defragment"))


# The name for --only, with the label and the step.
STEPS: dict[str, tuple[str, Callable[[Steps], Figures]]] = {
    "plain-read": ("bare: plain read", Steps.plain_read),
    "scan": ("cold restart without checkpoint", lambda steps: steps.restart(scans=True)),
    "copy": ("bare: copy through a socket", Steps.copy),
    "join": ("a new member, until it serves", Steps.join),
    "save": ("snapshot save", Steps.save),
    "restore": ("snapshot restore", Steps.restore),
    "defragment": ("defragmentation", Steps.defragment),
    "compact": ("compaction", Steps.compact),
    "scrub": ("major faults in a scrub", Steps.scrub),
    "cached": ("restart from the cache", lambda steps: steps.restart(is_cached=True)),
    "restart": ("cold restart", Steps.restart),
    "kill": ("cold restart after kill -9", Steps.kill),
    "read": ("2,000 reads after that", Steps.read),
}
ONLY_WITH_NETCD = ("plain-read", "scan", "copy", "scrub")
