"""A member gets keys of --value-bytes, writes a snapshot, gets 10,000 more, and is killed. Its log keeps the last five
segments. Each round restores the snapshot, and salvages the directory with each damage. Files come from the page cache.
"""
import os
import shutil
import signal
import sys
import tempfile
import time
from argparse import Namespace
from pathlib import Path
from statistics import median

from bench.backup import QUOTA, load, spread
from bench.benchmark import Benchmark, Option
from bench.harness import Member, go_program, netcd_program, output, running

PAGE = 4096
RESTORE = "snapshot restore"
RESULTS = {0: "exact", 2: "unverified", 3: "partial"}


def fill(options: Namespace, member: Member, snapshot: Path) -> None:
    keys = options.megabytes * 1_000_000 // options.value_bytes
    flags = ("put", "--varied", "--key-size=32", f"--val-size={options.value_bytes - 100}")
    print(f"writing {keys:,} keys", file=sys.stderr)
    member.start(go_program("etcd") if options.go else netcd_program("etcd"))
    load(member, *flags, f"--total={keys}", f"--key-space-size={keys}")
    output(netcd_program("etcdctl"), *member.client_flags, "snapshot", "save", snapshot)
    load(member, *flags, "--total=10000", "--key-space-size=10000")
    member.stop(signal.SIGKILL)
    # The member purges only every 30 seconds.
    for segment in sorted(member.folder.glob("member/wal/*.wal"))[:-5]:
        segment.unlink()


def damages(database: Path) -> dict[str, list[int]]:
    """Returns the pages to zero for each row."""
    with database.open("rb") as file:
        def read(page: int, offset: int, length: int) -> int:
            return int.from_bytes(os.pread(file.fileno(), length, page * PAGE + offset), "little")

        newer = max(0, 1, key=lambda meta: read(meta, 64, 8))
        pages = read(newer, 56, 8)
        leaves = [next(page for page in range(start, pages) if (read(page, 0, 8), read(page, 8, 2)) == (page, 2))
                  for start in range(pages // 11, pages * 10 // 11 + 1, pages // 11)]
        return {"salvage, root page lost": [read(newer, 32, 8)], f"salvage, {len(leaves)} leaves lost": leaves}


def measure(work: Path, *arguments: str) -> tuple[float, float, int]:
    """Returns the seconds, the peak resident megabytes and the exit code of etcdutl."""
    shutil.rmtree(work / "out", ignore_errors=True)
    (work / "out").mkdir()
    os.sync()
    began = time.monotonic()
    with running(netcd_program("etcdutl"), *arguments) as process:
        assert process.stdout
        process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if (code := os.waitstatus_to_exitcode(status)) not in RESULTS:
        raise OSError(f"etcdutl {arguments[0]} has failed")
    return time.monotonic() - began, usage.ru_maxrss * 1024 / 1e6, code


def salvage(work: Path, member: Member, pages: list[int]) -> tuple[float, float, int]:
    with member.database.open("r+b") as file:
        sound = {page: os.pread(file.fileno(), PAGE, page * PAGE) for page in pages}
        for page in pages:
            os.pwrite(file.fileno(), bytes(PAGE), page * PAGE)
        result = measure(work, "salvage", f"--data-dir={member.folder}", f"--out={work}/out/db")
        for page, content in sound.items():
            os.pwrite(file.fileno(), content, page * PAGE)
    return result


def run(options: Namespace) -> bool:
    with tempfile.TemporaryDirectory() as folder, Member(Path(folder, "member"), QUOTA) as member:
        work, snapshot = Path(folder), Path(folder, "snapshot")
        fill(options, member, snapshot)
        print(f"the snapshot has {snapshot.stat().st_size / 1e9:.2f} GB")
        rows = damages(member.database)
        rounds = [{RESTORE: measure(work, "snapshot", "restore", str(snapshot), f"--data-dir={work}/out/data"),
                   **{title: salvage(work, member, pages) for title, pages in rows.items()}}
                  for _ in range(options.rounds)]
    seconds = {title: [one[title][0] for one in rounds] for title in rounds[0]}
    for title, figures in seconds.items():
        times = f", {median(figures) / median(seconds[RESTORE]):.1f} times as long, {RESULTS[rounds[0][title][2]]}"
        print(f"{title}: {spread(figures, 's')}, {max(one[title][1] for one in rounds):.0f} MB"
              + times * (title != RESTORE))
    return True


BENCHMARK = Benchmark("salvage", "etcdutl salvage, beside a restore of the same data", "", __doc__, [
    Option("--megabytes", 2000, "size of the keys and values"), Option("--value-bytes", 4000, "size of a record"),
    Option("--rounds", 3, "rounds, of which the median counts"), Option("--go", False, "let Go etcd write the files"),
], run)
