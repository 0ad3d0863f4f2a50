"""From public reports: firewalls, names, distance, and the addresses on which members serve."""
import time

from incident import EVERYTHING, incident
from stage import need, until
from staging import (
    accepts,
    all_of,
    await_no_leader,
    change_members,
    delay_link,
    drop_incoming,
    id_of,
    logged,
    post,
    replace_file,
    restart_all,
)


@incident(r"(?i)firewall|(peer (port|url|address)|2380)[^.]*(block|drop|filter|timed? ?out|unreachable|not answer)"
          r"|(cannot|not) (reach|connect to) (each other|one another|(its|their) peers|[^.]*peer (port|url|address))",
          source="https://github.com/k3s-io/k3s/issues/5905", server="go", layouts=("http-port",), varies=EVERYTHING)
def peer_port_blocked(checkup):
    """The firewall of each machine admits clients, but drops what comes to the peer port."""
    for one in checkup.machines:
        drop_incoming(one, 2380)
    for one in checkup.machines:
        await_no_leader(checkup, one)


@incident(r"(?i)resolv|\bDNS\b|no such host|unknown host|name or service not known|look ?up",
          source="https://github.com/etcd-io/etcd/issues/11197", layouts=("http-port",), varies=EVERYTHING)
def peer_names_do_not_resolve(checkup):
    """The members know each other by names whose records are gone, which shows when two of them restart."""
    local = "127.0.0.1 localhost\n"
    replace_file(checkup, "/etc/resolv.conf", "nameserver 127.0.0.1\n")
    hosts = replace_file(checkup, "/etc/hosts",
                         local + "".join(f"{one.address} {one}.peers.test\n" for one in checkup.machines))
    for one in checkup.machines:
        one.peer_url = f"{one.scheme}://{one}.peers.test:2380"
        change_members(checkup, "update", id_of(checkup, one), f"--peer-urls={one.peer_url}")
    need(until(checkup.stage.is_whole), "work with the names")
    hosts.write_text(local)
    for one in checkup.machines[1:]:
        one.stop()
    for one in checkup.machines[1:]:
        one.start()
    need(until(lambda: all(logged(one, r'"error":"[^"]*peers\.test') for one in checkup.machines)), "lose the names")
    await_no_leader(checkup, checkup.machines[0])


@incident(r"(?i)round.?trip|\bRTT\b|network[^.]*(slow|latency|delay)|slow (network|link)",
          source="https://github.com/etcd-io/etcd/issues/846", layouts=("http-port",), varies=EVERYTHING)
def members_far_apart(checkup):
    """The members are in distant regions, with a round trip of more than two heartbeats."""
    def writes_slowly(machine):
        began = time.monotonic()
        return checkup.stage.ask(machine, "put", "far", "away", seconds=5) and time.monotonic() - began > 0.24

    for one in checkup.machines:
        one.shut_down()
        delay_link(one, 0.06)
    for one in checkup.machines:
        one.start()
    for one in checkup.machines * 4:
        need(until(lambda one=one: writes_slowly(one)), "write over the slow links")


@incident(all_of(r"advertis|client (url|address)", r"localhost|loopback"),
          source="https://github.com/patroni/patroni/issues/1283", varies=EVERYTHING)
def localhost_advertised(checkup):
    """The members advertise localhost, so clients that follow the list of members call their own machine."""
    def advertised():
        listed = checkup.stage.ask(checkup.machines[0], "member", "list") or {"members": []}
        return {url for one in listed["members"] for url in one["clientURLs"]}

    url = f"{checkup.victim.scheme}://localhost:2379"
    restart_all(checkup, f"--advertise-client-urls={url}")
    need(until(lambda: advertised() == {url}), "advertise localhost")


@incident(all_of("m-2", r"listen-client-urls|loopback|listens only|only listens"
                        r"|(runs|running|is up|alive|peer (port|url|address) answers)[^.]*(but|not)[^.]*client"),
          source="https://github.com/etcd-io/etcd/issues/4377", varies=EVERYTHING)
def listens_on_loopback(checkup):
    """A member works with its peers, but listens for clients only on 127.0.0.1."""
    member = checkup.machines[2]
    checkup.restart(member, f"--listen-client-urls={member.scheme}://127.0.0.1:2379", waits=False)
    url, member.url = member.url, f"{member.scheme}://127.0.0.1:2379"
    need(checkup.stage.awaits(member) and not accepts(member.address, 2379), "serve only its own machine")
    member.url = url


@incident(r"(?i)gateway|JSON API|/v3\b", source="https://github.com/patroni/patroni/issues/3630", server="go",
          flags=("--enable-grpc-gateway=false",), known_miss="it is only a note, because many clusters need no gateway")
def gateway_off(checkup):
    """The JSON gateway is off, so etcdctl works while Patroni gets 404."""
    need(until(lambda: all(post(checkup, one, "/v3/cluster/member/list") == "404" for one in checkup.machines)),
         "get 404 from the gateway")
