"""Stopped members whose log or database is damaged or lost."""
import base64
import os
import re
import shutil

from advice import Follower
from incident import EVERYTHING, incident
from judge import VALUE, Fault
from stage import need, until
from staging import await_keys, await_no_leader, examine_files, fail_to_start, id_of, lead, logged, put_large, set_flag

LAYOUTS = ("kubeadm", "init", "http-port")
SNAPSHOTS = ("--snapshot-count=5",)
PAGE, SECTOR = 4096, 512


def stop_and_examine(checkup, number=0):
    """Returns a member that has stopped in good order, and whose files the operator examines."""
    member = checkup.machines[number]
    await_keys(checkup, member)
    member.shut_down()
    examine_files(checkup, member)
    return member


def database(member):
    return member.data / "member/snap/db"


def overwrite(path, offset, content):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(content)


def log_start(member):
    with open(member.segments[0], "rb") as file:
        return file.read(1 << 20)


def damage_log(member):
    overwrite(member.segments[0], log_start(member).index(VALUE.encode()), b"x")


def damage_database(member):
    """Both meta pages."""
    overwrite(database(member), 0, b"\xff" * 2 * PAGE)


def move_log(checkup, member):
    """Gives a stopped member a --wal-dir."""
    member.wal = checkup.stage.root / "wal" / member.name
    shutil.move(member.data / "member/wal", member.wal)


def await_snapshot(checkup):
    checkup.judge.write(checkup.machines[0], "late", 6)
    need(until(lambda: logged(checkup.machines[0], "saved snapshot")), "get a snapshot")


def save_backup(checkup):
    backup = checkup.fills["BACKUP"] = checkup.stage.root / "backup.db"
    need(checkup.stage.ask(checkup.machines[0], "snapshot", "save", backup, seconds=20), "save a backup")
    return backup


def start(checkup, member):
    """The member must serve every acknowledged key, under its name and peer URL."""
    member.start()
    if not checkup.stage.awaits(member):
        raise Fault(f"{member} does not start: {member.log.read_text()[-400:]}")
    pairs = need(until(lambda: checkup.stage.ask(member, "get", "--prefix", "drill/")), "read").get("kvs", [])
    if lost := checkup.judge.holders.keys() - {base64.b64decode(pair["key"]).decode() for pair in pairs}:
        raise Fault(f"{member} lacks {sorted(lost)}")
    listed = need(until(lambda: checkup.stage.ask(member, "member", "list")), "list the members")["members"]
    if (member.name, [member.peer_url]) not in [(row.get("name"), row["peerURLs"]) for row in listed]:
        raise Fault(f"{member} has another name or peer URL: {listed}")


def add_others(checkup):
    """The first member is the only one now."""
    for one in checkup.machines[1:]:
        Follower(checkup).paste("", f"etcdctl member add {one} --peer-urls={one.peer_url} --learner --promote")


def prints(checkup, pattern):
    """Returns a check of what the last command has printed."""
    def check():
        transcript = (checkup.stage.logs / "transcript").read_text()
        last = re.split(r"(?m)^\[[\d.]+\] \S+\$ .*\n", transcript)[-1]
        if not re.search(pattern, " ".join(last.split())):
            raise Fault(f"the command does not print '{pattern}', but: {last[:400]}")

    return check


def restore(checkup, member, applies=None, knows_name=True):
    """The operator restores a backup or what a salvage has left, and starts the member on the new directories."""
    data, wal = (path and path.with_name(f"{path.name}.restored") for path in (member.data, member.wal))

    def start_restored():
        member.data, member.wal = data, wal
        set_flag(checkup, member, "data-dir", data)
        start(checkup, member)

    if knows_name:
        del checkup.fills["NAME"], checkup.fills["PEER_URL"]
    checkup.fills |= {"NEW_DIRECTORY": data, "NEW_WAL_DIRECTORY": wal}
    checkup.applies, checkup.after["into a new directory|salvage what is left"] = applies, start_restored


@incident("log is damaged", rule="damaged-log", size=1, layouts=LAYOUTS, is_cured=True)
def only_log_damaged(checkup):
    """A byte has changed in the log of the only member."""
    member = stop_and_examine(checkup)
    damage_log(member)
    restore(checkup, member, "no sound copy")


@incident("log is damaged", rule="damaged-log", size=1, is_cured=True)
def only_log_damaged_in_wal_dir(checkup):
    """The same, with the log on a disk of its own."""
    member = stop_and_examine(checkup)
    move_log(checkup, member)
    damage_log(member)
    checkup.line += f" --wal-dir={member.wal}"
    restore(checkup, member, "no sound copy")


@incident("log is damaged", rule="damaged-log", is_cured=True)
def all_logs_damaged(checkup):
    """No member starts, so the cluster is rebuilt from a database."""
    for number in 2, 1, 0:
        damage_log(member := stop_and_examine(checkup, number))
    restore(checkup, member, "Only if no member has its log", knows_name=False)
    checkup.after["while all are stopped"] = lambda: add_others(checkup)


@incident("log is missing", rule="missing-log", size=1, is_cured=True)
def only_log_deleted(checkup):
    """Somebody has deleted the log to make room."""
    member = stop_and_examine(checkup)
    shutil.rmtree(member.data / "member/wal")
    restore(checkup, member, "If it is lost")


@incident("log is older", rule="log-behind", size=1, is_cured=True)
def only_log_outdated(checkup):
    """The log comes from an earlier copy than the database."""
    restore(checkup, put_old_log_back(checkup, 0))


@incident("log is older", rule="log-behind", is_cured=True)
def one_log_outdated(checkup):
    """The same on one of three members."""
    lead(checkup, checkup.machines[0])
    member = put_old_log_back(checkup, 2)
    checkup.after["Before you start"] = lambda: start(checkup, member)


def put_old_log_back(checkup, number):
    member = stop_and_examine(checkup, number)
    old = log_start(member)
    checkup.restart(member)
    checkup.judge.write(member, "late")
    member.shut_down()
    overwrite(member.segments[0], 0, old)
    return member


@incident("database is damaged", rule="damaged-database", size=1, layouts=LAYOUTS, is_cured=True)
def only_database_damaged(checkup):
    """Only the log still tells the member's name and peer URL."""
    save_backup(checkup)
    member = stop_and_examine(checkup)
    damage_database(member)
    restore(checkup, member, "Only if a backup")
    checkup.skips = "Move the database"


@incident("database is damaged", rule="damaged-database", size=1, is_cured=True)
def only_database_rebuilt(checkup):
    """The log is complete, so no write is lost although there is no backup."""
    damage_database(member := stop_and_examine(checkup))
    checkup.after["Move the database"] = lambda: start(checkup, member)


@incident("database is missing", rule="missing-database", size=1, flags=SNAPSHOTS, is_cured=True)
def only_database_deleted(checkup):
    """A start reads the log from its snapshot on, so only a salvage rebuilds the database."""
    await_snapshot(checkup)
    member = stop_and_examine(checkup)
    database(member).unlink()
    restore(checkup, member)


@incident("database is damaged", rule="damaged-database", layouts=LAYOUTS, is_cured=True, varies=EVERYTHING)
def one_database_damaged(checkup):
    """The other two accept writes."""
    damage_database(stop_and_examine(checkup, 2))
    checkup.applies = "other members accept writes"


@incident("database is damaged", rule="damaged-database", is_cured=True, varies=EVERYTHING)
def two_databases_damaged(checkup):
    """The third member has no quorum."""
    for number in 1, 2:
        damage_database(stop_and_examine(checkup, number))
    await_no_leader(checkup, checkup.machines[0])
    checkup.applies = "If they do not"


@incident("was emptied", rule="emptied", server="go", is_cured=True, varies=EVERYTHING)
def emptied_directory(checkup):
    """A start on a lost disk has left an empty database."""
    member = checkup.machines[2]
    checkup.fills["MEMBER_ID"] = id_of(checkup, member)
    member.wipe()
    fail_to_start(member)
    examine_files(checkup, member)
    checkup.applies = "If it is lost"


@incident("still has all entries", rule="rebuilt-database", size=1, is_cured=True)
def database_deleted_early(checkup):
    """There is no snapshot yet."""
    member = stop_and_examine(checkup)
    database(member).unlink()
    checkup.before["After the start"] = lambda: start(checkup, member)


@incident("snap file is damaged", rule="damaged-snapshot", size=1, flags=SNAPSHOTS, is_cured=True)
def empty_snap_file(checkup):
    """A power cut has emptied the newest .snap file."""
    await_snapshot(checkup)
    member = stop_and_examine(checkup)
    os.truncate(max(member.data.glob("member/snap/*.snap")), 0)
    checkup.after["owner"] = lambda: start(checkup, member)


@incident("refuses these files", rule="refused", size=1, flags=SNAPSHOTS, is_cured=True)
def snap_file_without_members(checkup):
    """The checksum of the newest .snap file is right, but its content is not."""
    await_snapshot(checkup)
    member = stop_and_examine(checkup)
    path = max(member.data.glob("member/snap/*.snap"))
    head, data = re.fullmatch(rb"(?s)\x08[\x80-\xff]*.(\x12[\x80-\xff]*.)(.*)", path.read_bytes()).groups()
    data = data.replace(b'{"Root"', b'["Root"')
    crc = crc32c(data)
    varint = bytes(crc >> shift & 0x7f | 0x80 * (shift < 28) for shift in range(0, 32, 7))
    path.write_bytes(b"\x08" + varint + head + data)
    restore(checkup, member, "no sound copy")


def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    return crc ^ 0xffffffff


@incident("length of a log record", rule="damaged-length", size=1, is_cured=True)
def damaged_length(checkup):
    """A bit has flipped in the length of the second record."""
    member = stop_and_examine(checkup)
    overwrite(member.segments[0], 20, b"\x01")
    checkup.after["Start the member"] = lambda: start(checkup, member)


@incident("last write to the log is incomplete", rule="torn-write", size=1)
def torn_write(checkup):
    """Only the first bytes of a record have reached the disk."""
    member = stop_and_examine(checkup)
    end = (len(log_start(member).rstrip(b"\0")) + 7) // 8 * 8
    overwrite(member.segments[0], end, (2 * SECTOR).to_bytes(8, "little") + b"\x08\x02")


@incident("log has lost entries", rule="lost-entries", is_cured=True)
def lost_sector(checkup):
    """A sector in the middle of a follower's log has turned to zeros, and the database has not come that far."""
    lead(checkup, checkup.machines[0])
    member = stop_and_examine(checkup, 2)
    old = database(member).read_bytes()
    checkup.restart(member)
    need(put_large(checkup, "large"), "write a large value")
    checkup.judge.write(member, "late")
    member.stop()
    database(member).write_bytes(old)
    overwrite(member.segments[0], (log_start(member).index(b"x" * PAGE) // SECTOR + 1) * SECTOR, bytes(SECTOR))
    checkup.after["Before you start"] = lambda: start(checkup, member)
