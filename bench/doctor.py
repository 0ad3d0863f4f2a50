"""It runs on three members of netcd and of Go etcd. The keys have 32 bytes, and their values 256. Under load, four
clients put new keys without a pause. It fails if a verdict is wrong or takes more than 5 s.
"""
import contextlib
import itertools
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from argparse import Namespace
from pathlib import Path

from bench.benchmark import Benchmark, Option
from bench.harness import Member, go_program, netcd_program

SECONDS_MAX = 5
KEYS_PER_TRANSACTION = 2000
VALUE = b"v" * 256


def judge(label: str, member: Member, expected: str, rounds: int, *flags: str) -> bool:
    """Prints a row, and returns whether every verdict was the expected one, and in time."""
    slowest, verdicts = 0.0, set()
    command = [str(netcd_program("etcdctl")), "doctor", *member.client_flags, "-w", "json", *flags]
    for _ in range(rounds):
        began = time.monotonic()
        findings = json.loads(subprocess.run(command, capture_output=True, check=False, timeout=60).stdout)["findings"]
        slowest = max(slowest, time.monotonic() - began)
        # The load really is one kind of object that grows without end.
        verdicts.add(next((finding["rule"] for finding in findings if finding["rule"] != "runaway-kind"), "healthy"))
    print(f"{label:48} {slowest:6.2f} s  {', '.join(sorted(verdicts))}", flush=True)
    return slowest <= SECONDS_MAX and verdicts == {expected}


def measure(name: str, members: list[Member], options: Namespace) -> bool:
    first, keys, results = members[0], map("/registry/things/{:015}".format, itertools.count()), []
    first.wait_until(lambda: first.ask("kv/range", key="AA=="))
    print(f"writing {options.keys:,} keys", file=sys.stderr)
    for done in range(0, options.keys, KEYS_PER_TRANSACTION):
        first.put_all((next(keys), VALUE) for _ in range(min(KEYS_PER_TRANSACTION, options.keys - done)))
    for label, rounds, flags in (("under load", options.rounds, []), ("under load, --hashes", 1, ["--hashes"])):
        with first.timed_puts(keys, VALUE, pause=0, clients=4) as waits:
            results.append(judge(f"{name}, {options.keys:,} keys, {label}", first, "healthy", rounds, *flags))
        print(f"  longest put: {waits[-1]:.0f} ms")
    first.put_all([(next(keys), VALUE)])  # A hash that the deadline has cut off continues in the member.
    for member in members[1:]:
        os.kill(member.pid, signal.SIGSTOP)
    return judge(f"{name}, two of three silent", first, "no-quorum", options.rounds) and all(results)


def run(options: Namespace) -> bool:
    results = []
    for name, program in (("netcd", netcd_program("etcd")), ("etcd", go_program("etcd"))):
        with tempfile.TemporaryDirectory() as work, contextlib.ExitStack() as stack:
            members = [Member(Path(work, f"m{n}"), f"--max-txn-ops={KEYS_PER_TRANSACTION}") for n in range(3)]
            for member in members:
                stack.enter_context(member).launch(program, cluster=members)
            results.append(measure(name, members, options))
    return all(results)


BENCHMARK = Benchmark("doctor", "the time until etcdctl doctor gives its verdict", "Go etcd, 4 GB of memory", __doc__, [
    Option("--keys", 1_000_000, "size of the store"), Option("--rounds", 5, "runs, of which the slowest counts"),
], run)
