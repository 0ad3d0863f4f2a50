"""From public reports: the quota, the disk, and a member's files."""
import fcntl
import itertools
import os
import shutil

from incident import EVERYTHING, all_but, incident
from judge import VALUE
from stage import need, until
from staging import all_of, examine_files, fail_to_start, logged, move_to_volume, put_large

SMALL_QUOTA = ("--quota-backend-bytes=4194304",)
QUOTA = r"quota|NOSPACE|space exceeded"


def exceed_quota(checkup, keys):
    def is_alarmed():
        while put_large(checkup, next(keys)):
            pass
        return (checkup.stage.ask(checkup.machines[0], "alarm", "list") or {}).get("alarms")

    need(until(is_alarmed), "raise the alarm")


@incident(all_of(QUOTA, r"compact|history|old (revisions|versions)"),
          source="https://github.com/patroni/patroni/issues/2342", server="go", flags=SMALL_QUOTA, varies=EVERYTHING)
def never_compacted(checkup):
    """A client rewrites one key, nobody compacts, and the old revisions fill the quota."""
    exceed_quota(checkup, itertools.repeat("/service/main/status"))


@incident(all_of(QUOTA, r"(live|current) (data|keys|values)|/registry/events|too (small|many keys)"),
          source="https://github.com/etcd-io/etcd/issues/9112", flags=SMALL_QUOTA, varies=EVERYTHING)
def keys_outgrow_quota(checkup):
    """The keys themselves need more than the quota, so compacting and defragmenting free nothing."""
    exceed_quota(checkup, (f"/registry/events/default/{number}" for number in itertools.count()))


@incident(r"(?i)(disk|volume|file ?system)[^.]* (full|free|left)|no (free )?(space|room)|out of (disk )?space",
          source="https://github.com/etcd-io/etcd/issues/4220", server="go", varies=EVERYTHING)
def full_disk(checkup):
    """Another program has filled the disk of a member, which exits."""
    member = checkup.machines[2]
    member.shut_down()
    move_to_volume(member, 140)
    checkup.restart(member)
    with open(member.data / "other.log", "wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(member.data).free)
    # The database has 16 MB in reserve.
    for _ in range(200):
        if member.runs:
            put_large(checkup, "large")
    need(until(lambda: not member.runs, 10), "make the member exit")
    need(logged(member, "no space left on device"), "fill the disk")
    examine_files(checkup, member)


@incident(all_of(r"\bwal\b|\blog\b", r"crc|checksum|damaged|corrupt"),
          source="https://github.com/etcd-io/etcd/issues/11488", varies=EVERYTHING)
def damaged_log(checkup):
    """After a hard reset, a record in a member's log has zeros in place of its data."""
    member = checkup.machines[2]
    checkup.judge.write(member, "late")
    member.stop()
    with open(member.segments[0], "r+b") as file:
        file.seek(file.read(1 << 20).index(VALUE.encode()))
        file.write(bytes(len(VALUE)))
    fail_to_start(member)
    examine_files(checkup, member)


@incident(r"(?i)(database|\bdb\b)[^.]* (empty|missing|lost|behind|older|truncated|0 bytes|ends at)"
          r"|(empty|missing|lost|no|truncated) (database|db\b)|snapshot[^.]* (newer|ahead)",
          source="https://github.com/etcd-io/etcd/issues/11949", server="go", flags=("--snapshot-count=5",),
          varies=all_but("server"))
def database_lost_in_power_cut(checkup):
    """A power cut has emptied a member's database, which therefore lacks what its last snapshot stands for."""
    member = checkup.machines[2]
    checkup.judge.write(member, "late", 12)
    need(until(lambda: logged(member, "saved snapshot")), "get a snapshot")
    member.stop()
    os.truncate(member.data / "member/snap/db", 0)
    fail_to_start(member)
    need(logged(member, "failed to find database snapshot file"), "get the reported error")
    examine_files(checkup, member)


@incident(r"(?i)(directory|folder)[^.]* (empty|missing|lost|wiped|not exist|no (member|data|log))"
          r"|lost its (data|files)|no (member's |etcd )?(data|member)\b|already been bootstrapped",
          source="https://github.com/etcd-io/etcd/issues/11410", server="go", varies=EVERYTHING)
def data_gone_after_reboot(checkup):
    """A member kept its data in memory, and cannot found the cluster a second time after a reboot."""
    member = checkup.machines[2]
    member.wipe()
    need(until(lambda: checkup.stage.serves(checkup.machines[0])), "keep the quorum")
    fail_to_start(member)
    need(logged(member, "already been bootstrapped"), "get the reported error")
    examine_files(checkup, member)


@incident(r"(?i)\b(f?lock|f?locked|locks)\b|(another|other) (etcd )?process|in use by",
          source="https://github.com/etcd-io/etcd/issues/14061", varies=EVERYTHING)
def database_locked(checkup):
    """A process that was left over still locks a member's database, so the member does not come up."""
    member = checkup.machines[2]
    member.shut_down()
    fcntl.flock(os.open(member.data / "member/snap/db", os.O_RDWR), fcntl.LOCK_EX)
    member.start()
    need(until(lambda: logged(member, "flocked by another process"), 20), "make the member meet the lock")
    need(not checkup.stage.serves(member), "keep the member from serving")
    examine_files(checkup, member)
