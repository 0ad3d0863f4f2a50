"""Runs a program whose calls of fsync and fdatasync each begin some milliseconds late. Needs Linux 5.19.

usage: slow_syncs.py MILLISECONDS PROGRAM [ARGUMENT ...]

The program replaces this process, so its CPU time is its own. A seccomp filter reports the calls to a child, which lets
them go on after the delay. Unlike a tracer, it does not stop the program for signals, which Go's runtime uses a lot.
"""
import collections
import contextlib
import ctypes
import fcntl
import os
import platform
import select
import signal
import struct
import sys
import time

# The numbers of seccomp, fsync and fdatasync.
CALLS = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}

# From linux/prctl.h, linux/seccomp.h and linux/bpf_common.h.
PR_SET_PDEATHSIG, PR_SET_NO_NEW_PRIVS, PR_SET_TIMERSLACK = 1, 38, 29
SET_MODE_FILTER, SPEC_ALLOW, NEW_LISTENER, WAIT_KILLABLE_RECV = 1, 4, 8, 32
RET_ALLOW, RET_USER_NOTIF, FLAG_CONTINUE = 0x7FFF0000, 0x7FC00000, 1
NOTIF_RECV, NOTIF_SEND, NOTIF_BYTES = 0xC0502100, 0xC0182101, 80
LOAD_WORD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06

libc = ctypes.CDLL(None, use_errno=True)


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    delay, program, listener = float(sys.argv[1]) / 1000, os.getpid(), listen()
    if os.fork() == 0:
        libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
        if os.getppid() == program:
            serve(listener, delay)
    else:
        # Python ignores these, and the program would inherit that.
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
        os.execvp(sys.argv[2], sys.argv[2:])


def listen() -> int:
    """Installs the filter, and returns the descriptor that reports the calls."""
    seccomp, fsync, fdatasync = CALLS[platform.machine()]
    steps = [(LOAD_WORD, 0, 0, 0), (JUMP_IF_EQUAL, 2, 0, fsync), (JUMP_IF_EQUAL, 1, 0, fdatasync),
             (RETURN, 0, 0, RET_ALLOW), (RETURN, 0, 0, RET_USER_NOTIF)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    listener: int = libc.syscall(seccomp, SET_MODE_FILTER, SPEC_ALLOW | NEW_LISTENER | WAIT_KILLABLE_RECV,
                                 struct.pack("HP", len(steps), ctypes.addressof(code)))
    if listener < 0:
        sys.exit(f"cannot delay syncs: seccomp: {os.strerror(ctypes.get_errno())}")
    return listener


def serve(listener: int, delay: float) -> None:
    libc.prctl(PR_SET_TIMERSLACK, 1, 0, 0, 0)
    waiting: collections.deque[tuple[float, int]] = collections.deque()
    while True:
        # A call is withdrawn if its thread gets a signal before this process has received it, or is killed.
        with contextlib.suppress(FileNotFoundError):
            if waiting and waiting[0][0] <= time.monotonic():
                fcntl.ioctl(listener, NOTIF_SEND, struct.pack("QqiI", waiting.popleft()[1], 0, 0, FLAG_CONTINUE))
            elif select.select([listener], [], [], max(0, waiting[0][0] - time.monotonic()) if waiting else None)[0]:
                call = fcntl.ioctl(listener, NOTIF_RECV, bytes(NOTIF_BYTES))
                waiting.append((time.monotonic() + delay, struct.unpack_from("Q", call)[0]))


if __name__ == "__main__":
    main()
