"""An incident for doctor: how it is staged, and what doctor must say about it."""
import dataclasses
import importlib
from collections.abc import Callable
from pathlib import Path

INCIDENTS = {}

# What the seed of a varied drill chooses: TLS or not, one CA or two, Go or netcd, whether the victim leads, and whether
# all members that run are restarted afterwards.
EVERYTHING = frozenset(["tls", "cas", "server", "leader", "restart"])


@dataclasses.dataclass
class Incident:
    # Gets a Checkup, whose cluster is healthy and has some keys.
    strike: Callable

    # Must match the summary or the evidence of the first finding. None: there must be no finding.
    cause: str | None

    # The public report that the incident comes from.
    source: str = ""

    # Makes it the drill of this rule, whose finding or note is judged and followed. An effect may come after its cause.
    rule: str = ""
    is_effect: bool = False

    # Why doctor does not name this cause. The drill then only checks that the advice does no harm.
    known_miss: str = ""

    # The first one is used unless the name of the drill ends with @LAYOUT.
    layouts: tuple = ("kubeadm",)
    server: str = "netcd"
    size: int = 3
    auth: bool = False

    # More flags for all members. The layouts init and chart take none.
    flags: tuple = ()

    # Whether the cluster must be healthy after the advice. It must never lose a write.
    is_cured: bool = False

    # What of EVERYTHING the incident leaves open, and the number of the machine that it strikes.
    varies: frozenset = frozenset()
    victim: int = 2


def all_but(*fixed):
    return EVERYTHING - set(fixed)


def incident(cause, **settings):
    def register(strike):
        group = strike.__module__.split(".")[-1].split("_")[0]
        INCIDENTS[f"{group}/{strike.__name__.replace('_', '-')}"] = Incident(strike, cause, **settings)
        return strike

    return register


def load():
    """Returns all incidents by GROUP/NAME. The group is the first word of the file's name."""
    for path in sorted(Path(__file__).with_name("incidents").glob("*.py")):
        importlib.import_module(f"incidents.{path.stem}")
    return INCIDENTS
