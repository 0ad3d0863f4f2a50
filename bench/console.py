"""It drives the console in Chromium, on a member of netcd, on one of Go etcd, and on a snapshot. The keys are objects
of Kubernetes in 1,000 namespaces, and a tenth of them is in one folder. They are compacted, and 5,000 revisions follow.
Each row has the console's peak memory so far, and for a member the latency of a client that puts a key every 5 ms.
All steps take about 20 minutes and 3 GB of memory. It fails if a first page takes 1 s or loads 300 kB, or if the
console of a cluster needs 100 MB.
"""
import contextlib
import itertools
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from argparse import Namespace
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from bench.benchmark import Benchmark, Option
from bench.console_store import FLAT, KEYS_PER_TRANSACTION, NAMESPACES, fill
from bench.harness import ROOT, Member, go_program, kibibytes, netcd_program, output, p99, refuse, running

MILLISECONDS_MAX, LOADED_BYTES_MAX, MEGABYTES_MAX = 1000, 300_000, 100
IDLE_SECONDS = 10
SOURCES = ("netcd", "etcd", "file")
Times = defaultdict[str, list[float]]

# The label, and the name and argument of a step in console/bench/steps.js. The first two are first pages.
STEPS = [
    ("Overview, until it shows the members", "overview", ""),
    ("Keys, until it shows /registry/", "keys", ""),
    ("open the folder with a tenth of the keys", "open", f"{FLAT}/"),
    ("open a folder with 1,000 subfolders", "open", "configmaps/"),
    ("scroll through a tenth of the keys", "scroll", f"/registry/{FLAT}/"),
    ("a key's history", "visit", "/keys?key=compact_rev_key&tab=history"),
    ("search in names", "visit", "/keys?text=nowhere"),
    ("search in values", "visit", "/keys?text=nowhere&values=1"),
    ("Measure all sizes", "measure", ""),
    ("Kubernetes: objects", "visit", "/kubernetes"),
    ("Kubernetes: owners in a namespace", "visit", "/kubernetes?view=owners&namespace=team-0"),
    ("Kubernetes: secrets", "visit", "/kubernetes?view=secrets"),
    ("Kubernetes: node ports", "visit", "/kubernetes?view=ports"),
    ("Kubernetes: problems", "visit", "/kubernetes?view=problems"),
    ("Time machine, all revisions", "visit", "/time?a={oldest}"),
    ("Live", "visit", "/live"),
    ("Space", "space", ""),
    ("Leases and users", "visit", "/access"),
]


def read_line(process: subprocess.Popen[str], name: str) -> str:
    if process.stdout and (line := process.stdout.readline().strip()):
        return str(line)
    raise OSError(f"{name} has failed")


def timed_puts(member: Member | None) -> contextlib.AbstractContextManager[list[float]]:
    return member.timed_puts(itertools.repeat("writer"), b"v" * 256, 0.005) if member else contextlib.nullcontext([])


def latency(waits: list[float]) -> str:
    return f"{p99(waits):7.1f} ms {waits[-1]:7.1f} ms" if waits else ""


def note(result: dict[str, float]) -> str:
    if "rows" in result:
        return f"  {result['rows']:,} rows: JS heap {result['heapBytes'] / 1e6:.0f} MB, {result['nodes']:,} DOM nodes"
    return f"  {result['bytes'] / 1000:.0f} kB loaded" if "bytes" in result else ""


def browse(command: list[str | Path], member: Member | None, oldest: int, steps: str, times: Times) -> Iterator[str]:
    """Starts a console, prints a row for each step, notes its time, and yields the limits that were exceeded."""
    with (running(*command, "--listen=127.0.0.1:0") as console,
          running("node", ROOT / "console/bench/steps.js", read_line(console, "the console"), stderr=None) as browser):
        for label, name, argument in (one for one in STEPS if re.search(steps, one[0])):
            with timed_puts(member) as waits:
                print(json.dumps([name, argument.format(oldest=oldest)]), file=browser.stdin, flush=True)
                result = json.loads(read_line(browser, "the browser"))
            times[label].append(result["milliseconds"] / 1000)
            megabytes = kibibytes(console.pid, "VmHWM") * 1024 / 1e6
            own = "" if member else f"  now {kibibytes(console.pid, 'RssAnon') * 1024 / 1e6:.0f} MB without the file"
            print(f"  {label:44} {result['milliseconds'] / 1000:7.2f} s {megabytes:6.0f} MB",
                  latency(waits) + own + note(result), flush=True)
            if "bytes" in result and result["milliseconds"] >= MILLISECONDS_MAX:
                yield f"{label}: {result['milliseconds']:.0f} ms"
            if result.get("bytes", 0) >= LOADED_BYTES_MAX:
                yield f"{label}: {result['bytes']:,} bytes"
        if member and megabytes >= MEGABYTES_MAX:
            yield f"memory: {megabytes:.0f} MB"


def browse_in_rounds(command: list[str | Path], member: Member | None, oldest: int, options: Namespace) -> list[str]:
    """Each round has a new console, because a console keeps its long answers."""
    times: Times = defaultdict(list)
    missed = [limit for _ in range(options.rounds) for limit in browse(command, member, oldest, options.steps, times)]
    for label, seconds in times.items() if options.rounds > 1 else []:
        print(f"  {label:44} {median(seconds):7.2f} s as a median, {max(seconds):.2f} s in the worst round")
    return missed


def measure(source: str, options: Namespace) -> list[str]:
    """Prints the table of one source, and returns the limits that were exceeded."""
    etcdctl, keys = netcd_program("etcdctl"), options.keys
    flags = (f"--max-txn-ops={KEYS_PER_TRANSACTION}", "--quota-backend-bytes=8000000000")
    with tempfile.TemporaryDirectory() as work, Member(Path(work, "member"), *flags, timeout=120) as member:
        member.start(go_program("etcd") if source == "etcd" else netcd_program("etcd"))
        oldest = fill(member, keys)
        print(f"{f'{source}, {keys:,} keys':46} {'time':>9} {'peak RSS':>9} {'put p99':>10} {'longest':>10}")
        if source == "file":
            output(etcdctl, *member.client_flags, "snapshot", "save", f"{work}/snapshot")
            member.stop()
            command: list[str | Path] = [netcd_program("etcdutl"), "console", f"--from={work}/snapshot"]
            return browse_in_rounds(command, None, oldest, options)
        with timed_puts(member) as waits:
            time.sleep(IDLE_SECONDS)
        print(f"  {'no console':64} {latency(waits)}")
        return browse_in_rounds([etcdctl, "console", *member.client_flags], member, oldest, options)


def steps_pattern(text: str) -> str:
    with contextlib.suppress(re.error):
        if any(re.search(text, label) for label, _, _ in STEPS):
            return text
    refuse(f"no step matches --steps={text}. The steps are:" + "".join(f"\n  {label}" for label, _, _ in STEPS))


def run(options: Namespace) -> bool:
    if options.keys < NAMESPACES:
        refuse(f"--keys must be at least {NAMESPACES}")
    if not (ROOT / "console/node_modules/@playwright/test").exists():
        refuse("Playwright is missing: run console/build --with-checks")
    names = filter(None, (os.environ.get("NETCD_CHROMIUM"), "chromium-headless-shell", "chromium"))
    browser = next(filter(None, map(shutil.which, names)), None)
    os.environ["NETCD_CHROMIUM"] = browser or refuse("Chromium is missing: install it, or set NETCD_CHROMIUM")
    missed = [f"{source}, {limit}" for source in ([options.only] if options.only else SOURCES)
              for limit in measure(source, options)]
    for limit in missed:
        print(f"missed: {limit}")
    return not missed


BENCHMARK = Benchmark(
    "console", "the console's pages on a large store", "Go etcd, Chromium, Playwright", __doc__, [
        Option("--keys", 1_000_000, "size of the store"), Option("--only", None, "only this source", str, SOURCES),
        Option("--steps", "", "only the steps that match this regular expression", steps_pattern),
        Option("--rounds", 1, "rounds on the same store"),
    ], run)
