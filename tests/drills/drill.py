"""One drill, inside the namespaces that ./run makes. It prints its scenario, and then its end."""
import os
import sys
from pathlib import Path

from judge import Fault, Judge
from lost_member import Replacing, Rotating
from lost_quorum import Recovering, Refused
from lost_volumes import WithChart
from scenario import Scenario
from stage import Stage
from tired_operator import Stopped
from world import World


def drill(stage):
    scenario, judge = stage.scenario, Judge(stage)
    world = World(stage, judge)
    stage.found()
    world.strike()
    jobs = {"recover": Recovering, "replace": Replacing, "certs": Rotating}
    try:
        (WithChart if scenario.layout == "chart" else jobs[scenario.job])(stage, judge, world).run()
    except Refused as refusal:
        judge.check_refusal()
        return f"refused: {refusal}"
    confirmed = judge.check_cluster()
    return f"healthy after a confirmed loss: {confirmed} writes" if confirmed else "healthy"


if __name__ == "__main__":
    if os.getpid() != 1:
        sys.exit("this changes mounts and networks: start it with tests/drills/run")
    chosen = Scenario(int(sys.argv[1]))
    print(chosen, flush=True)
    try:
        print(drill(Stage(chosen, *map(Path, sys.argv[2:]))))
    except (Fault, Stopped) as fault:
        print("FAULT:", *str(fault).split())
