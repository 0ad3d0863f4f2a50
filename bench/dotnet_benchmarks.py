"""The benchmarks that are written in C#: commands of bench/Netcd.Load and of tests/Netcd.Conformance."""
import os
from argparse import Namespace
from collections.abc import Callable

from bench.benchmark import BEFORE, GO, NO_GO, Benchmark, Option
from bench.harness import ROOT, dotnet_program, go_program, load_generator, netcd_program, refuse


def become(command: list[str], options: Namespace) -> bool:
    """Replaces this process with a program, which stops its own servers at the end and after a signal."""
    flags = [f"--{name.replace('_', '-')}" + ("" if value is True else f"={value}")
             for name, value in vars(options).items() if value]
    os.execvp(command[0], command + flags)


def load(command: str) -> Callable[[Namespace], bool]:
    def run(options: Namespace) -> bool:
        if not getattr(options, "list", False):
            options.netcd = netcd_program("etcd")
            # Even with --no-go, one row of "compare" takes Go's etcdctl as its client.
            if "go" in options and (command == "compare" or not getattr(options, "no_go", False)):
                options.go = options.go or go_program("etcd")
        return become([*load_generator(), command], options)

    return run


def conformance(command: str, *own_network: str) -> Callable[[Namespace], bool]:
    def run(options: Namespace) -> bool:
        if not getattr(options, "list", False):
            if own_network and os.geteuid() != 0:
                refuse("this benchmark needs root")
            netcd_program("etcd")
            go_program("etcd")
        program = dotnet_program("tests/Netcd.Conformance", "Netcd.Conformance")
        return become([*own_network, *program, command], options)

    return run


# In a separate network namespace, nothing else can break a connection, and the hosts of a run end with it.
OWN_NETWORK = str(ROOT / "tools/checks/own-network")

ONLY = Option("--only", None, "only the rows whose title contains one of these texts: 'TEXT|TEXT'", str)
TLS = Option("--tls", False, "use mutual TLS")
SCALE = Option("--scale", 100, "percentage of the usual sizes")
MEMBERS = Option("--members", 1, "size of the cluster")
PUT_RATE = Option("--put-rate", 1000, "timed puts a second")
COMPACT_SECONDS = Option("--compact-seconds", 5, "time between the compactions of the imitated API server")
LIST_SECONDS = Option("--list-seconds", 30, "time between its lists of all pods and nodes")
SYNC_MS = Option("--sync-ms", None, "milliseconds to add to each sync of each member")
ROUND_TRIP_MS = Option("--round-trip-ms", None, "milliseconds to add to each round trip between members")
LOGS = Option("--logs", None, "folder in which the logs are kept", os.path.abspath)
CLUSTERS = Option("--clusters", "netcd,go", "any of netcd, go and mixed; the first go is the standard", str)

FAULTS = Benchmark("faults", "what clients suffer from faults, beside Go etcd",
                   "Go etcd, root, tools/get-clients, tools/get-kubernetes", """\
It plays the same scene on each cluster, and fails if netcd is worse than etcd in three rounds, or gives a wrong answer.
docs/developers/benchmarks.md explains the scenes and the verdict.""", [
    Option("--only", None, "only the scenes whose name contains one of these texts: TEXT,TEXT", str),
    Option("--list", False, "print the names of the scenes"), CLUSTERS,
    Option("--pairs", None, "instead of the named scenes, so many pairs of faults, each from its own seed"),
    Option("--seed", 1, "chooses which members the faults hit, and is the seed of the first pair"),
    Option("--rounds", 1, "least number of rounds, of which the table has the median"),
    Option("--jobs", 1, "scenes that run at the same time"), LOGS,
], conformance("faults", OWN_NETWORK))

ALL = [
    Benchmark("compare", "CPU time, rate, latency and memory of single workloads", "Go etcd", """\
The programs take turns. A cell has the median of the rounds, and the worst round in brackets. The last column has the
least and the most CPU time of a round; a difference within that range may be noise. Several members share the load, and
their CPU time is added up. The rows on the leader and on a follower have at least three members. The row "Kubernetes"
imitates an API server.""", [
        ONLY, Option("--rounds", 3, "rounds, of which the median counts"), SCALE, TLS, MEMBERS, GO, NO_GO, BEFORE,
        Option("--bare", False, "add a server that only moves the same bytes, as a lower bound for one member"),
        Option("--megabytes", None, "size of the database to defragment (default: 100, scaled)"),
        Option("--nodes", None, "nodes of the imitated API server (default: 1000, scaled)"),
        Option("--pods", 2, "pods on each node"), COMPACT_SECONDS, LIST_SECONDS, SYNC_MS, ROUND_TRIP_MS,
        Option("--seconds", 10, "duration of the imitation; from 20 on, it prints the memory over time"),
        Option("--stalls", False, "list each stall of over 20 ms in the rows Kubernetes, compaction and "
               "defragmentation, and how much of it a sleeping thread and a plain writer have seen too"),
    ], load("compare")),
    Benchmark("capacity", "the most Kubernetes nodes that each program carries", "Go etcd", """\
An imitated API server tries one size after another. By default, the search takes under 15 minutes.""", [
        Option("--only", None, "only these programs: 'etcd|before|netcd|bare'", str), MEMBERS, GO, BEFORE,
        Option("--nodes", None, "try only this size"), Option("--pods", 30, "pods on each node"), COMPACT_SECONDS,
        Option("--seconds", None, "duration of each trial (default: 20)"), LIST_SECONDS, SYNC_MS, ROUND_TRIP_MS,
        Option("--rounds", 1, "searches, of which the median counts; each begins near the earlier results"),
        Option("--leases-only", False, "send only the updates of Lease objects, one for each node in 10 seconds"),
    ], load("capacity")),
    Benchmark("slow-disks", "puts and reads on three members with slow disks", "Go etcd, Linux 5.19", """\
First all disks are slow, and then only the leader's. Five puts arrive during a sync, at random times. By default, a
round trip between members takes a fifth of a sync in the first scene.""", [
        SYNC_MS._replace(default=10), ROUND_TRIP_MS, GO, NO_GO, BEFORE,
        Option("--seconds", 4, "duration of each scene; after 5 seconds, a slow leader of netcd may hand over"),
    ], load("slow-disks")),
    Benchmark("kubernetes", "the CPU time under a real control plane", "Go etcd, root, tools/get-kubernetes", """\
It creates, updates, reads and lists config maps and pods while 50 clients watch, and renews the leases of nodes. For
each step, it prints the latency, the API server's calls to etcd, and the CPU time of both processes.""", [
        Option("--objects", 2000, "number of config maps, and of pods"), LOGS,
        Option("--list-minutes", None, "then list all pods every 3 s for so long, and count the reads from netcd"),
    ], conformance("kubernetes-load", OWN_NETWORK)),
    Benchmark("failover", "the time without writes after kill -9 of the leader", "Go etcd", """\
A client writes to three members every 5 ms.""", [
        Option("--rounds", 5, "rounds, of which the median counts"), TLS, GO,
    ], load("failover")),
    FAULTS,
    FAULTS._replace(name="recovery", summary="the same as faults"),
    FAULTS._replace(name="clients", summary="one long scene of faults, for each client and proxy", method="""\
Every 20 seconds, it restarts or freezes the member with the most connections, or cuts them.""", options=[
        Option("--seconds", 600, "duration"), CLUSTERS, LOGS,
    ]),
    Benchmark("neighbours", "how long one greedy client makes another wait", "Go etcd", """\
The greedy client goes to a tenth of a limit and to the limit, while a second client reads, writes, renews a lease and
checks health. It fails unless all of this holds in each row:
- The second client keeps its lease, and none of its calls fails.
- It waits at most 100 ms, or no longer than with etcd. Renewals through a proxy are not timed.
- Ten times the size costs at most 15 times the CPU time, where less than 30 ms counts as 30 ms.
- The memory is "returned" in time, or is "reused": the same act again adds less than half as much.""", [
        ONLY, Option("--list", False, "print the titles of the rows"), SCALE, GO, NO_GO,
        Option("--rounds", 1, "rounds, of which the median counts"),
        Option("--memory-seconds", 2, "time to wait for the memory; an idle netcd returns memory once a minute"),
    ], load("neighbours")),
    Benchmark("lease-flood", "puts and deletions while many leases expire together", "Go etcd", """\
Each lease has a key. By default, Go etcd takes about four minutes, because it revokes 1,000 leases a second.""", [
        Option("--leases", 100_000, "number of leases"), PUT_RATE, GO,
        Option("--only", None, "only this program", str, ("etcd", "netcd")),
    ], load("lease-flood")),
    Benchmark("logins", "logins, and puts while others guess passwords", "Go etcd", """\
NETCD_LOGIN_SECONDS sets the duration.""", [], conformance("logins")),
    Benchmark("space", "puts while members grow and shrink with --auto-defrag", "", """\
A third of the growth stays. It fails if a file does not shrink, or if a put waits longer than 100 ms.""", [
        Option("--seconds", 600, "duration"), Option("--megabytes", 150, "growth in each round"),
        Option("--growth", 3, "megabytes a second"), PUT_RATE,
    ], load("space")),
    Benchmark("peak-size", "the database's peak size under loads with compactions", "Go etcd", """\
It fails if netcd's database is over 1.1 times as large as etcd's.""", [
        ONLY, Option("--rounds", 4, "rounds after the one that fills the store"), GO,
    ], load("peak-size")),
    Benchmark("access-log", "the CPU time that --access-log adds to a put", "", """\
1,000 clients put values of 256 B. It fails if the log adds over 15 %.""", [
        Option("--rounds", 40, "turns of 50,000 puts"), BEFORE,
    ], load("access-log")),
    Benchmark("key-limits", "the CPU time that 100 key limits add to a put", "", """\
The store has a million keys of 98 kinds. 1,000 clients update them in scattered order, and then create new ones, with
values of 256 B. It fails if the limits add over 5 % to either. It also measures a member in which another prefix is
full, because that member matches each key with the rules.""", [
        Option("--rounds", 150, "turns of 10,000 puts"), BEFORE,
    ], load("key-limits")),
]
