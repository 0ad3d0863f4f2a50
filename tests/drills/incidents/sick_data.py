"""Members whose data differs or is damaged."""
import json
import os
import shutil
import signal

from incident import EVERYTHING, all_but, incident
from judge import DAMAGED, VALUE
from stage import need, until
from staging import await_keys, change_value, examine_files, fail_to_start, lead, make_learner, put_large
from terminal import Command
from world import World

LAYOUTS = ("kubeadm", "init", "http-port")
REPAIRED = "repaired the database"


def restore(checkup, machine, backup, *flags):
    founders = ",".join(f"{one}={one.peer_url}" for one in checkup.machines)
    need(Command(checkup.stage, " ".join([
        f"etcdutl snapshot restore {backup} --data-dir={machine.data} --name={machine.name}",
        f"--initial-cluster={founders} --initial-advertise-peer-urls={machine.peer_url}", *flags])).succeeds(),
        "restore")


@incident("m-1 and m-2 lack the writes", rule="unequal-data", server="go", layouts=("kubeadm", "http-port"),
          is_cured=True, varies=all_but("server"), victim=0)
def restored_on_one_member(checkup):
    """The others start empty. They are the majority, but only the first has the keys."""
    stage, backup = checkup.stage, checkup.stage.root / "backup.db"
    need(stage.ask(checkup.machines[0], "snapshot", "save", backup, seconds=20), "save a backup")
    for one in checkup.machines:
        one.wipe()
    restore(checkup, checkup.machines[0], backup)
    checkup.judge.revision = checkup.judge.term = 0
    for one in checkup.machines:
        one.start()
    need(until(stage.is_whole), "start the members")
    checkup.applies = "you lose no key"
    checkup.before["you lose no key"] = lambda: [one.wipe() for one in checkup.machines]
    checkup.after["On the machine of m-2"] = lambda: [one.start() for one in checkup.machines]


@incident("The data of m-0 differs", rule="unequal-data", server="go", is_cured=True,
          varies=all_but("server"), victim=0)
def one_member_from_old_backup(checkup):
    """It applies the leader's whole log once more, and so has the highest revision."""
    stage, backup, member = checkup.stage, checkup.stage.root / "backup.db", checkup.machines[0]
    need(stage.ask(member, "snapshot", "save", backup, seconds=20), "save a backup")
    checkup.judge.write(member, "late")
    for one in checkup.machines:
        await_keys(checkup, one)
    for one in checkup.machines:
        one.stop()
    member.wipe()
    restore(checkup, member, backup)
    for one in checkup.machines:
        one.start()
    need(until(stage.is_whole), "start the members")
    checkup.applies, checkup.skips = "keep the data of m-1 and m-2", "On the machine of"


@incident("The data of m-1 differs", rule="unequal-data", layouts=("kubeadm", "http-port"), is_cured=True,
          varies=EVERYTHING, victim=1)
def changed_value_through_loopback(checkup):
    """The operator is on that machine, and names 127.0.0.1, as under kubeadm."""
    member = checkup.machines[1]
    await_keys(checkup, member)
    change_value(checkup, member)
    need(checkup.stage.awaits(member), "restart")
    checkup.machine = member
    checkup.line = f"ETCDCTL_ENDPOINTS={member.scheme}://127.0.0.1:2379 {checkup.line}"


@incident("The data of m-2 differs", rule="unequal-data", layouts=("kubeadm", "http-port"), varies=EVERYTHING)
def changed_value_on_learner(checkup):
    """A promotion would make the damage a voter's."""
    member = checkup.machines[2]
    make_learner(checkup, member)
    change_value(checkup, member)
    await_keys(checkup, member)


@incident("The CORRUPT alarm is raised", rule="corrupt", is_cured=True, varies=all_but("tls"), victim=1)
def corrupt_alarm(checkup):
    """The periodic check has found a changed value."""
    world = World(checkup.stage, checkup.judge)
    world.corrupt(checkup.machines[1])


def damage_page(checkup, member):
    for number in range(8):
        checkup.stage.ask(checkup.machines[0], "put", f"pad/{number}", f"{VALUE}-pad" * 100)
    put_large(checkup, "large")
    need(until(lambda: (checkup.stage.ask(member, "get", "--consistency=s", "large") or {}).get("kvs")), "catch up")
    checkup.restart(member, waits=False)
    await_keys(checkup, member)

    # Otherwise a commit could reuse a free page between the search and the damage, such as for the root of the file.
    member.process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, member.process.pid, os.WSTOPPED)
    with open(member.data / "member/snap/db", "r+b") as file:
        content = file.read()
        for start in range(8192, len(content), 4096):
            if b"pad/3" in content[start:start + 4096]:
                file.seek(start)
                file.write(b"\xff" * 64)
    member.process.send_signal(signal.SIGCONT)


def has_logged(member, text):
    return until(lambda: text in member.log.read_text(), 30)


@incident("The database of m-2 is damaged", rule="damaged-member", flags=("--auto-repair=false",))
def damaged_learner(checkup):
    """It goes into quarantine when its keys are read."""
    make_learner(checkup, checkup.machines[2])
    damage_page(checkup, checkup.machines[2])
    checkup.applies = "Only if it stays"


@incident("The database of m-1 is damaged", rule="damaged-member", layouts=LAYOUTS, is_cured=True)
def damaged_page(checkup):
    """A page is overwritten while the member runs. It repairs itself once doctor has made it read the page."""
    member = checkup.machines[1]
    damage_page(checkup, member)
    checkup.before["look again"] = lambda: need(checkup.stage.awaits(member) and has_logged(member, REPAIRED), "repair")


def flip_value(checkup, member):
    await_keys(checkup, member)
    member.shut_down()
    database = member.data / "member/snap/db"
    database.write_bytes(database.read_bytes().replace(VALUE.encode(), DAMAGED.encode()))
    member.start()


@incident("m-1 is in quarantine.* --auto-repair is off", rule="damaged-member", layouts=("kubeadm", "http-port"),
          flags=("--auto-repair=false",), is_cured=True, varies=all_but("server"), victim=1)
def quarantined(checkup):
    """The member has found a changed value at its start."""
    flip_value(checkup, checkup.machines[1])
    need(has_logged(checkup.machines[1], "stays in quarantine"), "get a quarantine")


@incident("m-1 has repaired", rule="damaged-disk", layouts=LAYOUTS, is_cured=True)
def repaired(checkup):
    """The same member, if it may repair its database."""
    flip_value(checkup, checkup.machines[1])
    need(has_logged(checkup.machines[1], REPAIRED) and checkup.stage.awaits(checkup.machines[1]), "repair")


@incident("The database of m-0 is damaged", rule="damaged-member", size=1)
def damaged_value_of_the_only_member(checkup):
    """It goes on with its other keys."""
    member = checkup.machines[0]
    checkup.stage.ask(member, "put", "balance", "one-thousand")
    member.shut_down()
    database = member.data / "member/snap/db"
    database.write_bytes(database.read_bytes().replace(b"one-thousand", b"ten-thousand"))
    checkup.restart(member)


@incident("cluster ID", rule="foreign-member", server="go", layouts=("kubeadm", "http-port"), is_cured=True,
          varies=EVERYTHING)
def foreign_cluster_id(checkup):
    """One member was restored with another token."""
    member, backup = checkup.machines[2], checkup.stage.root / "backup.db"
    need(checkup.stage.ask(member, "snapshot", "save", backup, seconds=20), "save a backup")
    member.wipe()
    restore(checkup, member, backup, "--initial-cluster-token=other")
    member.start()
    need(until(lambda: "cluster ID mismatch" in member.log.read_text()), "make the members refuse it")
    need(until(lambda: checkup.stage.serves(checkup.machines[0])), "keep the quorum")
    checkup.applies = "Otherwise"


@incident("is outdated", rule="lost-entries", layouts=LAYOUTS, is_cured=True, varies=all_but("leader"))
def outdated_directory(checkup):
    """A machine was put back to an earlier image."""
    member, old = checkup.machines[2], checkup.stage.root / "old"
    member.shut_down()
    shutil.copytree(member.data, old)
    checkup.restart(member)
    lead(checkup, checkup.machines[0])
    checkup.judge.write(member, "late")
    member.stop()
    shutil.rmtree(member.data)
    shutil.copytree(old, member.data)
    fail_to_start(member)
    examine_files(checkup, member)
    checkup.applies = "If it is lost, and the other"


@incident("2 different clusters", rule="different-clusters", server="go", varies=EVERYTHING)
def founded_alone(checkup):
    """A member has lost its data, and founded a cluster of its own."""
    member = checkup.machines[2]
    member.wipe()
    checkup.restart(member, f"--initial-cluster={member}={member.peer_url}")
    checkup.applies = "first save"


@incident("each side has a quorum", rule="different-voters", server="go", varies=all_but("tls"))
def forced_new_cluster(checkup):
    """One member was started with --force-new-cluster, while the others went on."""
    checkup.restart(checkup.machines[2], "--force-new-cluster", "--listen-peer-urls=https://127.0.0.1:2390")
    need(until(lambda: all(map(checkup.stage.serves, checkup.machines))), "get two quorums")


@incident("secrets in plain text", rule="plain-secrets", layouts=("http-port", "kubeadm"))
def plain_secrets(checkup):
    """One of two secrets of Kubernetes is encrypted. PlainSecretTests follows the advice with a real API server."""
    for name, value in (("a", "k8s:enc:aescbc:v1:key1:data"), ("b", json.dumps(
            {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "b", "namespace": "default"}}))):
        need(checkup.stage.ask(checkup.leader, "put", f"/registry/secrets/default/{name}", value, seconds=20), "put")
