"""Clusters with which nothing is wrong."""
from incident import incident
from stage import need, until
from staging import accepts, drop_incoming, in_background, restart_all

ALL = ("init", "kubeadm", "http-port", "chart")
BALANCER = "http://192.0.2.1:2379"


@incident(None, layouts=ALL)
def idle(checkup):
    """As it was founded."""


@incident(None, layouts=ALL[:3], server="go")
def idle_go(checkup):
    """As it was founded."""


@incident(None, layouts=("kubeadm", "init"), server="go", auth=True, size=5)
def busy(checkup):
    """Five members with users, and a client that writes."""
    in_background(checkup, 'while etcdctl put "key-$(date +%N)" value; do sleep 0.05; done >/dev/null')
    checkup.line += " --accept=open-peer-port"


@incident(None, layouts=("kubeadm",))
def peer_ports_guarded(checkup):
    """A firewall lets only members reach the peer ports."""
    for one in checkup.machines:
        drop_incoming(one, 2380, source="192.0.2.1")


@incident(None, layouts=("two-cas", "init", "http-port"), server="go")
def on_node(checkup):
    """Earlier checks have left rejected connections in the member's log."""
    in_background(checkup, "for n in $(seq 12); do etcdctl doctor --sample=1s & done; wait").succeeds()
    checkup.go_to(checkup.victim)


@incident(None, layouts=("http-port",))
def started_by_script(checkup):
    """The unit has none of the member's settings, which all lead to the usual ports."""
    checkup.victim.start_script = "/usr/local/bin/start-member"
    checkup.go_to(checkup.victim)


def balance(checkup):
    config = checkup.stage.root / "haproxy.cfg"
    config.write_text("listen etcd\nmode tcp\ntimeout connect 5s\ntimeout client 1m\ntimeout server 1m\n"
                      "bind 192.0.2.1:2379\n"
                      + "".join(f"server {one} {one.address}:2379 source 192.0.2.2\n" for one in checkup.machines))
    in_background(checkup, f"ip address add 192.0.2.2/24 dev hub && haproxy -f {config}")
    for one in checkup.machines:
        one.has_http_port = False
    restart_all(checkup, f"--advertise-client-urls={BALANCER}")
    need(until(lambda: accepts("192.0.2.1", 2379)), "start the load balancer")
    checkup.line = f"ETCDCTL_ENDPOINTS={BALANCER} {checkup.line}"


@incident(None, layouts=("http-port",))
def load_balancer(checkup):
    """The members advertise only a load balancer."""
    balance(checkup)


@incident(None, layouts=("http-port",), server="go")
def only_load_balancer(checkup):
    """And a firewall lets only the load balancer reach them."""
    balance(checkup)
    for one in checkup.machines:
        drop_incoming(one, 2379, source="192.0.2.1")
