"""Runs a program whose disk calls wait while the byte of GATE at the offset of its process ID is locked.
Its syncs fail while the byte at that offset plus FAILURE_OFFSET is locked.

usage: disk-gate.py GATE PROGRAM [ARGUMENT ...]

The program replaces this process. A seccomp filter reports its calls to a child, which lets them continue.
"""
import contextlib
import ctypes
import errno
import os
import signal
import sys
import time

import seccomp

# write is missing because it also serves sockets. A program that uses it for a file waits in the sync that follows.
CALLS = ("fsync", "fdatasync", "sync_file_range", "pwrite64", "pwritev", "fallocate", "ftruncate",
         "rename", "renameat", "renameat2", "unlink", "unlinkat", "mkdir", "mkdirat", "rmdir")
POLL_SECONDS = 0.005
FAILURE_OFFSET = 1 << 23

# From linux/prctl.h and linux/seccomp.h.
PR_SET_PDEATHSIG = 1
SECCOMP_USER_NOTIF_FLAG_CONTINUE = 1


def main():
    program = os.getpid()
    gate = os.open(sys.argv[1], os.O_RDONLY)
    calls = seccomp.SyscallFilter(seccomp.ALLOW)
    for name in CALLS:
        calls.add_rule(seccomp.NOTIFY, name)
    calls.load()
    if os.fork() == 0:
        serve(calls, gate, program)
    else:
        # Python ignores these, and the program would inherit that.
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
        os.execvp(sys.argv[2], sys.argv[2:])


def serve(calls, gate, program):
    """Runs until the program exits. The filter applies here too, so this must make none of the CALLS."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
    syncs = [seccomp.resolve_syscall(seccomp.Arch.NATIVE, name) for name in ("fsync", "fdatasync")]
    while os.getppid() == program:
        # A signal to the waiting thread withdraws its call. The thread repeats the call afterwards.
        with contextlib.suppress(RuntimeError):
            call = calls.receive_notify()
            while is_locked(gate, program):
                time.sleep(POLL_SECONDS)
            if call.syscall in syncs and is_locked(gate, FAILURE_OFFSET + program):
                calls.respond_notify(seccomp.NotificationResponse(call, 0, -errno.EIO, 0))
            else:
                calls.respond_notify(seccomp.NotificationResponse(call, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE))


def is_locked(gate, offset):
    os.lseek(gate, offset, os.SEEK_SET)
    try:
        os.lockf(gate, os.F_TEST, 1)
    except (BlockingIOError, PermissionError):
        return True
    return False


if __name__ == "__main__":
    main()
