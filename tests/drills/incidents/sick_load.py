"""Full stores, slow disks and links, and clients that burden the cluster."""
import http.client
import json
import os
import shutil
import signal
import threading
import time

from incident import all_but, incident
from stage import need, until
from staging import (
    alter_observations,
    delay_link,
    delay_syncs,
    lead,
    move_to_volume,
    put_large,
    restart_all,
    set_flag,
    status,
)
from terminal import Command

QUOTA = 4 << 20
SMALL = (f"--quota-backend-bytes={QUOTA}", "--backend-batch-limit=1")


def largest_file(checkup):
    """Go's members free their pages at different times, so their files differ."""
    return max(need(until(lambda one=one: status(checkup, one)), f"ask {one}")["dbSize"] for one in checkup.machines)


def fill(checkup, share):
    while largest_file(checkup) < share * QUOTA and put_large(checkup, "large"):
        pass


def write_often(checkup, puts, size, pause=0):
    """Writes the key k over one connection. A busy machine starts too few etcdctl processes a second."""
    link = http.client.HTTPConnection(checkup.machines[0].address, 2382)
    body = json.dumps({"key": "aw==", "value": "eHh4" * (size // 3)})
    for _ in range(puts):
        link.request("POST", "/v3/kv/put", body)
        link.getresponse().read()
        time.sleep(pause)


@incident("of its quota", rule="quota", server="go", layouts=("http-port", "kubeadm"), flags=SMALL[1:])
def nearly_full(checkup):
    """With a separate HTTP port, only the metrics there have the quota."""
    fill(checkup, 0.5)
    restart_all(checkup)
    restart_all(checkup, f"--quota-backend-bytes={int(largest_file(checkup) / 0.85)}")


@incident("quota is unknown", rule="incomplete", server="go", layouts=("http-port",),
          flags=("--listen-client-http-urls=http://127.0.0.1:2382", "--listen-metrics-urls=http://0.0.0.0:2399"))
def metrics_elsewhere(checkup):
    """The metrics are on an unusual port."""
    def is_complete():
        checkup.line += " --metrics-urls=http://:2399"
        need(not checkup.examine()[0], "complete the check")

    checkup.fills["METRICS_URL"], checkup.after["Name the members"] = "http://:2399", is_complete


@incident("NOSPACE", rule="no-space", server="go", layouts=("http-port",), flags=SMALL, is_cured=True)
def full(checkup):
    """Old revisions have filled the quota."""
    fill(checkup, 2)
    checkup.after["free space"] = lambda: need(Command(checkup.stage, "etcdctl reclaim --yes").succeeds(), "reclaim")


@incident("The disk of m-2 is full", rule="disk-full", layouts=("kubeadm", "http-port"), is_cured=True,
          varies=all_but("server"))
def running_on_full_disk(checkup):
    """Another program has filled the volume of a member, which has not needed more room yet."""
    member = checkup.machines[2]
    member.shut_down()
    move_to_volume(member, 250)
    checkup.restart(member)
    need(until(lambda: shutil.disk_usage(member.data).used > 128_000_000), "reserve the next file of the log")
    with open(member.data / "other.log", "wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(member.data).free - 30_000_000)
    checkup.after["Free space"] = (member.data / "other.log").unlink


@incident("never been compacted", rule="no-compaction", layouts=("http-port",), size=1, flags=SMALL)
def no_compaction(checkup):
    """Nobody compacts."""
    write_often(checkup, 1200, 1000)


@incident("mostly free pages", rule="fragmentation", server="go", flags=SMALL)
def fragmented(checkup):
    """A compaction has freed most pages."""
    fill(checkup, 0.5)
    member = checkup.machines[0]
    checkup.stage.ask(member, "compact", "--physical", str(status(checkup, member)["header"]["revision"]))
    need(until(lambda: checkup.stage.ask(member, "put", "k", "v") and status(checkup, member)["dbSizeInUse"] < 1e6),
         "free the pages")


@incident("The key k is", rule="hot-key", layouts=("http-port",), size=1, flags=("--quota-backend-bytes=200000000",))
def hot_key(checkup):
    """A client rewrites one key all the time."""
    threading.Thread(target=write_often, args=(checkup, 900, 100_000, 0.05), daemon=True).start()
    checkup.line += " --sample=6s"


@incident("causes much load", rule="heavy-client", layouts=("http-port",), size=1)
def heavy_reader(checkup):
    """A client reads all keys in a loop."""
    def read():
        link = http.client.HTTPConnection(checkup.machines[0].address, 2382)
        while True:
            link.request("POST", "/v3/kv/range", json.dumps({"key": "AA==", "range_end": "AA=="}))
            link.getresponse().read()
            time.sleep(0.02)

    for number in range(20):
        put_large(checkup, f"large/{number}")
    threading.Thread(target=read, daemon=True).start()


@incident("Watchers of m-0", rule="slow-watchers", layouts=("http-port",), size=1)
def slow_watcher(checkup):
    """A client no longer reads its watch."""
    watch = Command(checkup.stage, f"{checkup.stage.go}/etcdctl watch k")
    need(until(lambda: checkup.stage.ask(checkup.machines[0], "put", "k", "first") and "first" in watch.printed),
         "watch")
    os.kill(watch.process.pid, signal.SIGSTOP)
    write_often(checkup, 400, 100_000)


@incident("The disk of m-0 is slow", rule="slow-disk", layouts=("kubeadm", "init", "http-port"))
def slow_disk(checkup):
    """The leader's syncs take 0.15 s. The network is not to blame."""
    # With the usual timeout, a leader of netcd would hand over by itself before the advice is tried.
    set_flag(checkup, checkup.machines[0], "election-timeout", 20000)
    checkup.restart(checkup.machines[0])
    lead(checkup, checkup.machines[0])
    delay_syncs(checkup.machines[0], 150)
    checkup.applies = "still leads"
    checkup.noise.remove("slow-network")
    need(all(one["rule"] != "slow-network" for one in checkup.examine()[0]), "keep the network out of it")


@incident("Writes are slow", rule="slow-writes", is_effect=True, size=1)
def slow_writes(checkup):
    """The only disk takes 0.6 s for a sync."""
    delay_syncs(checkup.machines[0], 600)
    checkup.line += " --sample=4s"


@incident("Writes do not finish", rule="writes-stall", size=1)
def hanging_disk(checkup):
    """A sync does not return."""
    delay_syncs(checkup.machines[0], 100_000)
    checkup.stage.ask(checkup.machines[0], "put", "k", "v")


@incident("m-2 has stalled", rule="stalled", varies=all_but("server", "leader", "restart"))
def hanging_follower(checkup):
    """A sync of a follower does not return."""
    delay_syncs(checkup.machines[2], 100_000)
    checkup.judge.write(checkup.machines[0], "late")


@incident("m-0 is defragmenting", rule="defragmenting")
def defragmenting(checkup):
    """A defragmentation that outlasts the check would need gigabytes."""
    def change(seen):
        member = seen["endpoints"][0]
        member.update(statuses=[], memberLists=[], failure={"kind": "Silent", "text": "no answer in time"})
        member["metrics"][-1]["values"]["etcd_disk_defrag_inflight"] = 1

    alter_observations(checkup, change)


@incident("m-2 is behind", rule="behind")
def behind(checkup):
    """A member that stays behind for a whole check would need a heavy load."""
    def change(seen):
        for one in seen["endpoints"][2]["statuses"]:
            one.update(appliedIndex=1, committedIndex=1)

    alter_observations(checkup, change)


@incident("Round trips between m-2 and the leader", rule="slow-network", layouts=("http-port",),
          varies=all_but("leader"))
def distant_member(checkup):
    """One member is far away."""
    member = checkup.machines[2]
    member.shut_down()
    delay_link(member, 0.08)
    checkup.restart(member)

    # From its own machine, the operator does not share the delay.
    checkup.machine = member


@incident("keeps changing", rule="leader-changes")
def restless_leader(checkup):
    """The leader has moved five times."""
    for one in checkup.machines * 2:
        lead(checkup, one)


@incident("There is no backup", rule="backup", size=1)
def no_backup(checkup):
    """The folder for backups is empty."""
    (place := checkup.stage.root / "backups").mkdir()
    checkup.line += f" --backup={place}"
    checkup.fills["PLACE"] = f"{place} --once"
    checkup.after["Repair the job"] = lambda: need(not checkup.examine()[0], "find the backup")


@incident("missing or damaged", rule="backup", size=1)
def damaged_backup(checkup):
    """A file of a continuous backup is gone."""
    place = checkup.stage.root / "backups"
    for prefix in "abcd":
        checkup.judge.write(checkup.machines[0], prefix)
        need(Command(checkup.stage, f"etcdctl backup run --once --to={place}").succeeds(), "back up")
    sorted(place.rglob("*.seg"))[-2].unlink()
    checkup.line += f" --backup={place}"
