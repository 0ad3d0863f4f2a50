"""Members that are down, cut off, or not quite members."""
import socket

from incident import EVERYTHING, all_but, incident
from stage import need, until
from staging import (
    accepts,
    alter_observations,
    await_no_leader,
    change_members,
    drop_between,
    drop_incoming,
    id_of,
    logged,
    make_learner,
    set_flag,
)

LAYOUTS = ("kubeadm", "init", "http-port")


@incident("m-2 does not answer", rule="unreachable", layouts=LAYOUTS, is_cured=True, varies=EVERYTHING)
def stopped(checkup):
    """Somebody has stopped a member."""
    checkup.machines[2].stop()


@incident("m-3 and m-4 do not answer", rule="unreachable", size=5, is_cured=True, varies=EVERYTHING, victim=4)
def two_disks_lost(checkup):
    """Two of five members have lost their data."""
    for one in checkup.machines[3:]:
        one.wipe()
    checkup.applies, checkup.skips = "Only if its machine", "^Start"


@incident("m-1 and m-2 do not answer", rule="no-quorum", is_cured=True, varies=EVERYTHING)
def majority_lost(checkup):
    """Two of three members have lost their data."""
    for one in checkup.machines[1:]:
        one.wipe()
    await_no_leader(checkup, checkup.machines[0])
    checkup.applies, checkup.skips = "Only if their data", "^Start"


@incident("m-1 and m-2 do not answer", rule="no-quorum", is_cured=True)
def survivor_moves(checkup):
    """The same, and the survivor comes back at another peer URL."""
    majority_lost(checkup)
    member = checkup.machines[0]
    member.peer_url = member.peer_url.replace("2380", "2390")
    set_flag(checkup, member, "listen-peer-urls", member.peer_url)
    checkup.adds["etcdctl recover"] = f" --peer-urls={member.peer_url}"


@incident("firewall", rule="no-leader", varies=EVERYTHING)
def peers_blocked(checkup):
    """All firewalls drop what comes to the peer port."""
    for one in checkup.machines:
        drop_incoming(one, 2380)
    for one in checkup.machines:
        await_no_leader(checkup, one)


@incident("m-2 is cut off", rule="cut-off", varies=EVERYTHING)
def cut_off(checkup):
    """One member reaches clients, but no peer."""
    for one in checkup.machines[:2]:
        drop_between(checkup.machines[2], one)
    await_no_leader(checkup, checkup.machines[2])


@incident("m-1 and m-2 reach the leader, but not each other", rule="missing-link", layouts=LAYOUTS,
          varies=all_but("leader", "restart"))
def followers_apart(checkup):
    """The followers cannot reach each other."""
    for one, other in checkup.machines[1:], checkup.machines[:0:-1]:
        drop_between(one, other)
    need(until(lambda: all(logged(one, "became inactive") for one in checkup.machines[1:])), "cut the link")


@incident("m-2 runs, but not at its peer URL", rule="peer-url", layouts=LAYOUTS, is_cured=True, varies=EVERYTHING)
def stale_peer_url(checkup):
    """A member has moved to another peer port, without member update."""
    member = checkup.machines[2]
    member.peer_url = member.peer_url.replace("2380", "2390")
    set_flag(checkup, member, "listen-peer-urls", member.peer_url)
    checkup.restart(member)
    checkup.applies, checkup.fills["PEER_URL"] = "has moved", member.peer_url


@incident("m-2 .*descriptors", rule="open-files", server="go", layouts=("kubeadm", "http-port"),
          varies=all_but("restart"))
def descriptors_exhausted(checkup):
    """A client leaks connections."""
    member = checkup.machines[2]
    member.wrapper = ["prlimit", "--nofile=250"]
    checkup.restart(member)
    checkup.leaked = [socket.create_connection((member.address, 2379)) for _ in range(300)]
    need(until(lambda: not checkup.stage.serves(member) and accepts(member.address, 2379), 10), "use them up")


@incident("voter was added, but has never started", rule="never-started", is_cured=True, varies=EVERYTHING)
def never_started(checkup):
    """A fourth voter was added by mistake."""
    change_members(checkup, "add", "typo", f"--peer-urls={checkup.victim.scheme}://192.0.2.10:2399")
    checkup.applies = "Or remove"


@incident("m-2 has caught up", rule="forgotten-learner", is_cured=True, varies=EVERYTHING)
def forgotten_learner(checkup):
    """Nobody has promoted a learner."""
    make_learner(checkup, checkup.machines[2])


@incident("m-2 is cut off", rule="cut-off", server="go", varies=all_but("leader"))
def learner_cut_off(checkup):
    """It has caught up before, and a promotion would make a voter that is down."""
    make_learner(checkup, checkup.victim)
    for one in checkup.machines[:2]:
        drop_between(checkup.victim, one)


@incident("m-0 runs, but not at its peer URL", rule="peer-url", size=1, layouts=("kubeadm", "two-cas", "http-port"),
          is_cured=True, varies=all_but("leader"))
def lone_member_moved(checkup):
    """The list has the address of its earlier machine, so no member could join."""
    member = checkup.victim
    change_members(checkup, "update", id_of(checkup, member), f"--peer-urls={member.scheme}://192.0.2.99:2380")
    checkup.applies, checkup.fills["PEER_URL"] = "has moved", member.peer_url


@incident("even number of voters: 2", rule="even-voters", is_cured=True, varies=EVERYTHING)
def two_voters(checkup):
    """A member was removed, and none was added."""
    member = checkup.machines[2]
    change_members(checkup, "remove", id_of(checkup, member))
    member.wipe()
    checkup.line = f"ETCDCTL_ENDPOINTS={checkup.machines[0].url} {checkup.line}"
    checkup.fills |= {"NAME": member.name, "URL": member.peer_url}


@incident("different versions", rule="version-skew")
def unfinished_swap(checkup):
    """One member runs Go's etcd 3.5."""
    for one in checkup.machines:
        one.wipe()
    checkup.machines[2].servers = checkup.stage.go
    for one in checkup.machines:
        one.start()
    checkup.judge.holders.clear()
    need(until(checkup.stage.is_whole), "start a mixed cluster")


@incident("clocks differ", rule="clock-skew")
def wrong_clock(checkup):
    """The machines of a drill share one clock."""
    alter_observations(checkup, lambda seen: seen["peerPorts"][0].update(clock={"secondsMin": 60, "secondsMax": 61}))
