"""Runs a program with the restrictions of a hardened systemd unit: MemoryDenyWriteExecute=yes,
ProtectSystem=strict with one writable directory, NoNewPrivileges=yes, SystemCallFilter=@system-service.
usage, as root: hardened-unit.py DIRECTORY PROGRAM [ARGUMENT...]"""

import ctypes
import errno
import os
import re
import subprocess
import sys

import seccomp

# From linux/sched.h, linux/mount.h and linux/prctl.h.
CLONE_NEWNS = 0x20000
MS_RDONLY, MS_REMOUNT, MS_BIND, MS_REC, MS_PRIVATE = 0x1, 0x20, 0x1000, 0x4000, 0x40000
PR_SET_NO_NEW_PRIVS, PR_SET_MDWE, PR_MDWE_REFUSE_EXEC_GAIN = 38, 65, 1

libc = ctypes.CDLL(None, use_errno=True)


def call(name, *arguments):
    if getattr(libc, name)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{name}: {os.strerror(ctypes.get_errno())}")


def protect_system(directory):
    call("unshare", CLONE_NEWNS)
    call("mount", None, b"/", None, MS_REC | MS_PRIVATE, None)
    call("mount", directory, directory, None, MS_BIND, None)
    call("mount", None, b"/", None, MS_REMOUNT | MS_BIND | MS_RDONLY, None)


def call_names(group):
    command = ["systemd-analyze", "syscall-filter", group]
    for line in subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()[1:]:
        # systemd 255 writes colour codes even into a pipe.
        name = re.sub(r"\x1b\[[0-9;]*m", "", line).strip()
        if name.startswith("@"):
            yield from call_names(name)
        elif name and not name.startswith("#"):
            yield name


def filter_calls(names):
    rules = seccomp.SyscallFilter(defaction=seccomp.ERRNO(errno.EPERM))
    for name in names:
        # The list contains system calls of other architectures and of newer kernels, which the library may not know.
        if seccomp.resolve_syscall(seccomp.Arch(), name) != -1:
            rules.add_rule(seccomp.ALLOW, name)
    rules.load()


allowed = set(call_names("@system-service"))
protect_system(os.fsencode(sys.argv[1]))
call("prctl", PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
call("prctl", PR_SET_MDWE, PR_MDWE_REFUSE_EXEC_GAIN, 0, 0, 0)
filter_calls(allowed)
os.execv(sys.argv[2], sys.argv[2:])
