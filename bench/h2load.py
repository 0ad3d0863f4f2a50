"""The load generator is nghttp2's h2load, which shares no code with netcd or etcd. It has 50 connections with 10
calls each. They all put one key with 256 bytes, and then read it. Each round has a new member of each program. A cell
has the median of the rounds, and the worst round in brackets.
"""
import re
import shutil
import tempfile
from argparse import Namespace
from collections import defaultdict
from pathlib import Path
from statistics import median

from bench.benchmark import BEFORE, GO, NO_GO, Benchmark, Option
from bench.harness import Member, cpu_seconds, encode, field, go_program, netcd_program, output, refuse

KEY, VALUE = b"foo", b"v" * 256
REQUESTS = {"Put": field(1, KEY) + field(2, VALUE), "Range": field(1, KEY)}


def load(member: Member, method: str, calls: int) -> float:
    """Returns the member's CPU time for one call in microseconds."""
    body = member.folder.with_suffix(".body")
    body.write_bytes(b"\0" + len(REQUESTS[method]).to_bytes(4, "big") + REQUESTS[method])
    before = cpu_seconds(member.pid)
    report = output("h2load", f"-n{calls}", "-c50", "-m10", f"--data={body}", "-Hcontent-type: application/grpc",
                    "-Hte: trailers", f"{member.url}/etcdserverpb.KV/{method}")
    spent = cpu_seconds(member.pid) - before

    # h2load does not read the status of gRPC, so check the effect of the puts, and the length of the answers.
    received = re.search(r"\((\d+)\) data", report)
    version = int(member.ask("kv/range", key=encode(KEY))["kvs"][0]["version"])
    is_short = not received or int(received[1]) < calls * (len(VALUE) if method == "Range" else 1)
    if f" {calls} succeeded" not in report or is_short or version != calls:
        raise OSError(f"not all calls of {method} have succeeded:\n{report}")
    return spent / calls * 1e6


def run(options: Namespace) -> bool:
    if not shutil.which("h2load"):
        refuse("h2load is missing: Debian has it in the package nghttp2-client")
    if options.calls < 50:
        refuse("--calls must be at least 50")
    go = None if options.no_go else options.go or go_program("etcd")
    programs = {"etcd": go, "before": options.before, "netcd": netcd_program("etcd")}
    servers = {name: path for name, path in programs.items() if path}
    costs: defaultdict[tuple[str, str], list[float]] = defaultdict(list)
    for _ in range(options.rounds):
        for name, server in servers.items():
            with tempfile.TemporaryDirectory() as work, Member(Path(work, "member")) as member:
                member.start(server)
                for method in REQUESTS:
                    costs[method, name].append(load(member, method, options.calls))
    print(f"{'CPU for a call':16}" + "".join(f"{name:>20}" for name in servers))
    for method in REQUESTS:
        cells = [f"{median(costs[method, name]):.2f} µs ({max(costs[method, name]):.2f})" for name in servers]
        ratios = [f"  {name} / netcd {median(costs[method, name]) / median(costs[method, 'netcd']):.2f}"
                  for name in servers if name != "netcd"]
        print(f"{method:16}" + "".join(f"{cell:>20}" for cell in cells) + "".join(ratios))
    return True


BENCHMARK = Benchmark("h2load", "CPU time under another load generator", "Go etcd, h2load", __doc__, [
    Option("--calls", 60_000, "puts, and reads, in each round"), Option("--rounds", 5, "rounds"), GO, NO_GO, BEFORE,
], run)
