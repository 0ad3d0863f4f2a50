"""One drill, inside the namespaces that ./run makes. It prints its scenario, and then its end."""
import os
import sys
from pathlib import Path

from checkup import Checkup, scenario_of
from judge import Fault, Judge
from lost_member import Replacing, Rotating
from lost_quorum import Recovering
from lost_volumes import WithChart
from on_node import RecoveringOnNode, ReplacingOnNode
from scenario import Scenario
from stage import Stage, need
from tired_operator import Stopped
from world import World


def drill(stage):
    if stage.scenario.job == "doctor":
        return Checkup(stage).run()
    scenario, judge = stage.scenario, Judge(stage)
    world = World(stage, judge)
    stage.found()
    if scenario.installer:
        judge.watch_events()
    world.strike()
    jobs = {"recover": Recovering, "replace": Replacing, "certs": Rotating}
    if scenario.installer:
        jobs = {"recover": RecoveringOnNode, "replace": ReplacingOnNode}
    (WithChart if scenario.layout == "chart" else jobs[scenario.job])(stage, judge, world).run()
    if scenario.installer:
        judge.check_events("the drill", with_keys=True)
    confirmed = judge.check_cluster()
    transcript = " ".join((stage.logs / "transcript").read_text().split())
    need(scenario.must_print in transcript, f"reach the advice '{scenario.must_print}'")
    return f"healthy after a confirmed loss: {confirmed} writes" if confirmed else "healthy"


if __name__ == "__main__":
    if os.getpid() != 1:
        sys.exit("this changes mounts and networks: start it with tests/drills/run")
    chosen = (scenario_of if "/" in sys.argv[1] else Scenario)(sys.argv[1])
    print(chosen, flush=True)
    try:
        print(drill(Stage(chosen, *map(Path, sys.argv[2:]))))
    except (Fault, Stopped) as fault:
        print("FAULT:", *str(fault).split())
