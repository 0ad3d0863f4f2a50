"""Controls the page cache and a member's memory, and moves a file's bytes without any server, as a lower bound."""
import contextlib
import os
import socket
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bench.harness import free_port

GIGABYTE = 10**9


def uncache(folder: Path) -> None:
    """Writes the files of a folder to disk, and drops them from the page cache."""
    for path in (path for path in folder.rglob("*") if path.is_file()):
        with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


@contextlib.contextmanager
def memory_limit(gigabytes: float | None) -> Iterator[list[str]]:
    """Makes a control group below that of this process, and yields the command that runs a program in it."""
    if gigabytes is None:
        yield []
        return
    own = {line.split(":")[1]: line.split(":", 2)[2] for line in Path("/proc/self/cgroup").read_text().splitlines()}
    parent, limit = (f"memory{own['memory']}", "limit_in_bytes") if "memory" in own else (own[""].lstrip("/"), "max")
    group = Path(tempfile.mkdtemp(prefix="netcd-large-", dir=Path("/sys/fs/cgroup", parent)))
    try:
        (group / f"memory.{limit}").write_text(str(int(gigabytes * GIGABYTE)))
        yield ["sh", "-c", 'echo $$ > "$0" && exec "$@"', f"{group}/cgroup.procs"]
    finally:
        group.rmdir()


def read_whole(source: Path) -> None:
    with source.open("rb", buffering=0) as file:
        piece = bytearray(1 << 20)
        while file.readinto(piece):
            pass


def copy_whole(source: Path, target: Path) -> None:
    """Copies through a socket. Writing to the disk begins at once, and the copy is synced."""
    with socket.create_server(("127.0.0.1", free_port())) as listener, ThreadPoolExecutor() as pool:
        def send() -> None:
            with socket.create_connection(listener.getsockname()) as out, source.open("rb") as file:
                out.sendfile(file)

        sender = pool.submit(send)
        with listener.accept()[0] as connection, target.open("wb", buffering=0) as file:
            piece = memoryview(bytearray(1 << 20))
            while count := connection.recv_into(piece, len(piece), socket.MSG_WAITALL):
                file.write(piece[:count])
                os.posix_fadvise(file.fileno(), file.tell() - count, count, os.POSIX_FADV_DONTNEED)  # Starts the write.
            os.fsync(file.fileno())
        sender.result()
