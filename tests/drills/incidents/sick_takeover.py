"""What the files of a stopped member say about its cluster, and about a change from etcd to netcd."""
import subprocess

from advice import Follower
from database import as_from_etcd
from incident import incident
from incidents.sick_files import SNAPSHOTS, await_snapshot, damage_log, database, prints, start, stop_and_examine
from judge import Fault
from stage import need, until
from staging import await_keys, change_members, examine_files, id_of, lead, logged, make_learner, put_large, status
from terminal import Command
from world import World

SMALL_QUOTA = ("--quota-backend-bytes=2097152",)


def found_again(checkup, servers):
    """Founds the cluster of one with another program."""
    member = checkup.machines[0]
    member.wipe()
    member.log.write_text("")
    member.servers = servers
    checkup.restart(member)
    checkup.judge.revision = checkup.judge.term = 0
    need(until(lambda: logged(member, "set (the )?initial cluster version")), "get a cluster version")
    checkup.judge.write(member, "early")


def swap(checkup, member, *flags):
    member.servers = checkup.stage.root / "bin"
    member.more_flags = flags
    start(checkup, member)


def fill(checkup):
    need(until(lambda: not put_large(checkup, "large") and status(checkup, checkup.machines[0]).get("errors")),
         "raise the alarm")


def await_storage_version(checkup, version):
    def is_reached():
        command = Command(checkup.stage, "etcdctl endpoint status -w json")
        return command.succeeds() and f'"storageVersion":"{version}' in command.printed

    need(until(is_reached, 30), f"reach {version}")


@incident("can take this member over", rule="takeover-yes", size=1, server="go", is_cured=True)
def takeover_after_kill(checkup):
    """The last writes of Go's etcd may be only in the log."""
    member = checkup.machines[0]
    member.stop()
    examine_files(checkup, member)
    checkup.before["Start netcd"] = lambda: swap(checkup, member)
    checkup.after["Start netcd"] = prints(checkup, "HEALTHY")


@incident(r"cannot take .*\[damaged-log\]", rule="takeover-no", size=1, server="go")
def takeover_of_damaged_log(checkup):
    """netcd would not start."""
    damage_log(stop_and_examine(checkup))


@incident(r"not known .*\[in-use\]", rule="takeover-unknown", size=1, server="go")
def takeover_of_running_member(checkup):
    """Go's etcd still runs."""
    examine_files(checkup, checkup.machines[0])


@incident(r"should not take .*\[no-space\]", rule="takeover-unsafe", size=1, server="go", flags=SMALL_QUOTA)
def takeover_with_alarm(checkup):
    """Go's etcd has raised an alarm."""
    fill(checkup)
    stop_and_examine(checkup)


@incident("NOSPACE", rule="no-space", size=1, server="go", flags=SMALL_QUOTA, is_cured=True)
def stopped_without_space(checkup):
    """Old revisions have filled the database."""
    fill(checkup)
    member = stop_and_examine(checkup)
    checkup.before["free space"] = lambda: start(checkup, member)
    checkup.after["free space"] = lambda: Follower(checkup).paste("", "etcdctl reclaim --yes")


@incident("CORRUPT", rule="corrupt", is_cured=True)
def stopped_with_corrupt_alarm(checkup):
    """The periodic check has found a changed value on another member."""
    stage, damaged = checkup.stage, checkup.machines[1]
    replace = f"etcdctl member replace {id_of(checkup, damaged)}"
    World(stage, checkup.judge).corrupt(damaged)
    member = next(one for one in checkup.followers if one is not damaged)
    need(until(lambda: status(checkup, member).get("errors")), "spread the alarm")
    member.shut_down()
    examine_files(checkup, member)

    def start_with_alarm():
        member.start()
        need(until(lambda: status(checkup, member).get("leader")), f"start {member}")

    checkup.before["Start the program"] = start_with_alarm
    checkup.before["Replace that"] = lambda: Follower(checkup).paste("", replace)


@incident("mostly free pages", rule="fragmentation", size=1, is_cured=True)
def stopped_with_free_pages(checkup):
    """A compaction has freed 70 MB."""
    stage, member = checkup.stage, checkup.machines[0]
    for _ in range(50):
        subprocess.run([stage.go / "etcdctl", f"--endpoints={member.url}", "put", "large"], input=b"x" * 1_400_000,
                       env=stage.plain | stage.credentials, check=True, capture_output=True)
    revision = need(stage.ask(member, "del", "large", seconds=20), "delete")["header"]["revision"]
    need(stage.ask(member, "compact", "--physical", str(revision), seconds=20), "compact")
    stop_and_examine(checkup)
    checkup.after["Defragment"] = lambda: (need(database(member).stat().st_size < 35_000_000, "shrink the file"),
                                           start(checkup, member))


@incident("was removed", rule="removed", is_cured=True)
def stopped_after_removal(checkup):
    """It was the leader, because a follower may be cut off before it learns of its removal."""
    member = checkup.machines[2]
    lead(checkup, member)
    change_members(checkup, "remove", id_of(checkup, member))
    need(until(lambda: not member.runs), "make the member exit")
    need(until(lambda: checkup.stage.serves(checkup.machines[0])), "elect a leader")
    examine_files(checkup, member)


@incident("has 1 learner", rule="learner", is_cured=True)
def stopped_learner(checkup):
    """The operator promotes it after its start."""
    lead(checkup, checkup.machines[0])
    make_learner(checkup, checkup.machines[2])
    member = stop_and_examine(checkup, 2)
    checkup.before["promote"] = lambda: (member.start(), await_keys(checkup, member))


@incident("learner that is not listed as one", rule="voters-differ", size=1, flags=SNAPSHOTS)
def learner_updated_by_etcd(checkup):
    """After member update, etcd 3.5.16 lists a learner as a voter."""
    stage, member = checkup.stage, checkup.machines[0]
    found_again(checkup, stage.go.with_name("3.5.16"))
    added = need(until(lambda: stage.ask(member, "member", "add", "new", "--learner",
                                         "--peer-urls=https://127.0.0.1:2390")), "add a learner")
    change_members(checkup, "update", f"{added['member']['ID']:x}", "--peer-urls=https://127.0.0.1:2391")
    member.log.write_text("")
    await_snapshot(checkup)
    stop_and_examine(checkup)
    checkup.before["After the start"] = lambda: swap(checkup, member)


@incident("way back to etcd 3.4", rule="way-back", size=1)
def takeover_from_3_4(checkup):
    """The operator tries netcd, and goes back."""
    old = checkup.stage.go.with_name("3.4.23")
    found_again(checkup, old)
    member = stop_and_examine(checkup)

    def go_there_and_back():
        swap(checkup, member, "--max-cluster-version=3.4")
        checkup.judge.write(member, "late")
        member.shut_down()
        member.servers, member.more_flags = old, ()
        start(checkup, member)

    checkup.after["--max-cluster-version=3.4"] = go_there_and_back


@incident("older than etcd 3.4.*3.3.0", rule="too-old", size=1)
def takeover_from_3_3(checkup):
    """A copy of etcd 3.4 that calls itself 3.3 stands in for that release."""
    new, old = checkup.stage.go.with_name("3.4.23"), checkup.stage.root / "old"
    old.mkdir()
    (old / "etcd").write_bytes((new / "etcd").read_bytes().replace(b"3.4.23", b"3.3.23"))
    (old / "etcd").chmod(0o755)
    found_again(checkup, old)
    member = stop_and_examine(checkup)

    def upgrade():
        member.servers = new
        start(checkup, member)
        need(until(lambda: logged(member, "updated the cluster version from 3.3 to 3.4")), "raise the version")
        member.shut_down()
        if findings := checkup.examine()[0]:
            raise Fault(f"after the upgrade, doctor still says: {findings}")

    checkup.after["Upgrade"] = upgrade


@incident("newer release", rule="too-new", size=1, flags=("--max-cluster-version=3.7",))
def takeover_from_the_future(checkup):
    """The database names a later release. netcd on the unchanged file stands in for that one."""
    await_storage_version(checkup, "3.7")
    member = stop_and_examine(checkup)
    sound = database(member).read_bytes()
    database(member).write_bytes(as_from_etcd(sound.replace(b"storageVersion3.7.0", b"storageVersion3.9.0")))
    checkup.fills["VERSION"] = "3.6"
    checkup.before["that release"] = lambda: (database(member).write_bytes(sound), start(checkup, member))
    checkup.after["that release"] = lambda: await_storage_version(checkup, "3.6")


@incident("downgrade to 3.5", rule="downgrade", size=1, flags=("--max-cluster-version=3.6",), is_cured=True)
def stopped_in_downgrade(checkup):
    """The operator no longer wants it."""
    await_storage_version(checkup, "3.6")
    need(Command(checkup.stage, "etcdctl downgrade enable 3.5").succeeds(), "enable a downgrade")
    member = stop_and_examine(checkup)
    checkup.applies, checkup.before["cancel"] = "cancel", lambda: start(checkup, member)


@incident("version 2 API", rule="v2-keys", size=1, server="go", layouts=("http-port",), flags=("--enable-v2",),
          is_cured=True)
def takeover_with_v2_keys(checkup):
    """The operator looks at the keys, and then discards them."""
    member = checkup.machines[0]
    member.has_http_port = False
    checkup.restart(member)
    subprocess.run(["curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "10", "--request", "PUT", "--data",
                    "value=v", f"{member.url}/v2/keys/old"], check=True, capture_output=True)
    stop_and_examine(checkup)
    checkup.applies = "If you need them"
    checkup.before["copy them"], checkup.after["copy them"] = lambda: start(checkup, member), prints(checkup, "/old")
    checkup.before["discard"] = member.shut_down
    checkup.after["discard"] = lambda: swap(checkup, member, "--v2-deprecation=write-only-skip-check")


@incident("version 2 proxy", rule="v2-proxy", size=1, server="go", layouts=("http-port",))
def takeover_of_v2_proxy(checkup):
    """The directory belongs to a proxy in front of the cluster."""
    stage, member, data = checkup.stage, checkup.machines[0], checkup.stage.root / "data/proxy"
    proxy = Command(stage, f"{stage.go}/etcd --proxy=on --data-dir={data} --listen-client-urls=http://127.0.0.1:8080 "
                           f"--initial-cluster={member}={member.peer_url}", member)
    need(until(lambda: (data / "proxy/cluster").exists()), "start the proxy")
    proxy.kill()
    checkup.line, checkup.machine = f"etcdutl doctor --data-dir={data}", member
    checkup.fills["ENDPOINTS"] = member.url

    def read_through_gateway():
        line = f"{stage.go}/etcdctl --endpoints=127.0.0.1:23790 get --prefix drill/"
        if not until(lambda: Command(stage, line, member).succeeds(), 30):
            raise Fault("the gateway does not answer")

    checkup.after["gateway"] = read_through_gateway
