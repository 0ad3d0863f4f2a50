"""Stopped members whose files are sound, but out of reach, or in the middle of a change."""
import os
import shutil
import subprocess

from incident import incident
from incidents.sick_files import (
    LAYOUTS,
    add_others,
    database,
    move_log,
    prints,
    restore,
    save_backup,
    start,
    stop_and_examine,
)
from stage import need
from staging import examine_files, fail_to_start, move_to_volume, put_large
from terminal import Command

USER = 4711
SOUND = "netcd can take this member over"


def run_as_user(checkup, member):
    """Gives a stopped member a user of its own, who owns its settings and certificates."""
    root = checkup.stage.root
    for folder in root, root / "etc", checkup.stage.folder:
        folder.chmod(0o755)
    subprocess.run(["chown", "-R", str(USER), root / "etc" / member.name, checkup.stage.folder / member.name],
                   check=True)
    member.wrapper = ["setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups"]
    checkup.after["Give the files"] = lambda: start(checkup, member)


def kill_at(checkup, member, line, calls, path):
    """Runs a command, and kills it in place of its first such system call on the path."""
    Command(checkup.stage, f"strace -f -o /dev/null -P {path} -e 'inject={calls}:error=EIO:signal=KILL' {line}",
            member).succeeds()
    need(path.exists(), f"interrupt {line}")


@incident(f"user {USER} has no permission.*db belongs to root", rule="wrong-owner", size=1, layouts=LAYOUTS,
          is_cured=True)
def database_of_root(checkup):
    """Root has put a copy of the database in its place."""
    member = stop_and_examine(checkup)
    run_as_user(checkup, member)
    subprocess.run(["chown", "-R", str(USER), member.data], check=True)
    os.chown(database(member), 0, 0)
    fail_to_start(member)


@incident(f"user {USER} has no permission.*--run-as", rule="wrong-owner", size=1, layouts=LAYOUTS, is_cured=True)
def directory_of_root(checkup):
    """Root owns everything, so only the operator knows the member's user."""
    member = stop_and_examine(checkup)
    run_as_user(checkup, member)
    fail_to_start(member)
    checkup.line += f" --run-as={USER}"


@incident("disk of this member is full", rule="disk-full", size=1, is_cured=True)
def stopped_on_full_disk(checkup):
    """Another program's file has filled the volume."""
    member = stop_and_examine(checkup)
    move_to_volume(member, 256)
    fill_volume(checkup, member)


@incident("disk of this member is full", rule="disk-full", server="go", size=1, is_cured=True,
          flags=("--backend-batch-interval=1h",))
def killed_on_full_disk(checkup):
    """Entries are only in the log, and the end of the database, where they belong, has no blocks yet."""
    member = checkup.machines[0]
    need(put_large(checkup, "large"), "write a large value")
    member.stop()
    move_to_volume(member, 256)

    # The copy has filled the holes.
    os.truncate(database(member), 32 << 20)
    subprocess.run(["fallocate", "--dig-holes", database(member)], check=True)
    examine_files(checkup, member)
    fill_volume(checkup, member)


def fill_volume(checkup, member):
    with open(other := member.data / "other.log", "wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(member.data).free)
    checkup.after["Free space"] = prints(checkup, "100%")
    checkup.after["enlarge"] = lambda: (other.unlink(), start(checkup, member))


@incident("cannot be read", rule="unreadable", size=1, is_cured=True)
def link_to_unmounted_disk(checkup):
    """The database is a link to a disk that is not mounted."""
    member = stop_and_examine(checkup)
    target = member.data.with_name("elsewhere")
    away = database(member).rename(member.data.with_name("unmounted"))
    database(member).symlink_to(target)
    checkup.after["Check the owners"] = prints(checkup, f"db -> {target}")
    checkup.before["Try again"] = lambda: away.rename(target)
    checkup.after["Try again"] = prints(checkup, SOUND)
    checkup.after["as the user"] = lambda: start(checkup, member)


@incident("uses this directory", rule="in-use", size=1)
def directory_in_use(checkup):
    """The member still runs."""
    member = checkup.machines[0]
    examine_files(checkup, member)
    checkup.after["Ask the running"] = prints(checkup, "HEALTHY")
    checkup.after["holds the lock"] = prints(checkup, rf"etcd {member.process.pid} ")
    checkup.before["Or stop"], checkup.after["Or stop"] = member.shut_down, prints(checkup, SOUND)


@incident("log is missing", rule="missing-log", size=1)
def wal_dir_forgotten(checkup):
    """The operator has left out the member's --wal-dir."""
    member = stop_and_examine(checkup)
    move_log(checkup, member)
    checkup.fills["WAL_DIRECTORY"], checkup.after["is elsewhere"] = member.wal, prints(checkup, SOUND)


@incident("not in --wal-dir", rule="misplaced-log", size=1)
def wal_dir_invented(checkup):
    """The operator names a --wal-dir that the member does not have."""
    stop_and_examine(checkup)
    checkup.line += f" --wal-dir={checkup.stage.root}/wal"
    checkup.after["omit the flag"] = prints(checkup, SOUND)


@incident("not a data directory", rule="not-a-data-directory", size=1)
def path_too_deep(checkup):
    """The operator names the folder "member"."""
    stop_and_examine(checkup)
    checkup.line += "/member"
    checkup.after["Give the directory"] = prints(checkup, SOUND)


@incident("does not exist", rule="not-a-data-directory", size=1)
def path_mistyped(checkup):
    """The path leads nowhere."""
    member = stop_and_examine(checkup)
    checkup.line += "-typo"
    checkup.fills["DIRECTORY"], checkup.after["Give the value"] = member.data, prints(checkup, SOUND)


@incident("is a file", rule="not-a-data-directory", size=1, is_cured=True)
def path_of_backup(checkup):
    """The operator names a backup."""
    backup = save_backup(checkup)
    member = stop_and_examine(checkup)
    checkup.line = f"etcdutl doctor --data-dir={backup}"
    restore(checkup, member, "If you need a member", knows_name=False)


@incident("restore .* was not finished", rule="unfinished-restore", size=1, is_cured=True)
def restore_killed(checkup):
    """A restore was killed before its last step."""
    backup = save_backup(checkup)
    member = stop_and_examine(checkup)
    member.wipe()
    line = (f"etcdutl restore --from={backup} --data-dir={member.data} --name={member} "
            f"--initial-cluster={member}={member.peer_url} --initial-advertise-peer-urls={member.peer_url}")
    kill_at(checkup, member, line, "?rename,?renameat,renameat2", member.data / "member.restoring")

    def restore_again():
        need(Command(checkup.stage, line, member).succeeds(), "restore again")
        start(checkup, member)

    checkup.after["restore again"] = restore_again


@incident("recovery .* was not finished", rule="unfinished-recovery", is_cured=True)
def recovery_killed(checkup):
    """A recovery was killed before its last step."""
    member = stop_and_examine(checkup)
    for one in checkup.machines[1:]:
        one.wipe()
    kill_at(checkup, member, f"etcdutl recover --data-dir={member.data} --yes", "?rmdir,unlinkat",
            member.data / "member/wal/ffffffffffffffff-0000000000000000.wal")
    checkup.after["run it again"] = lambda: (start(checkup, member), add_others(checkup))
