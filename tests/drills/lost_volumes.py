"""The operator follows the chart's manual. kubectl is stood in for."""
import re
import shlex
import time

from judge import Fault
from stage import until
from terminal import Command
from tired_operator import Operator


class WithChart(Operator):
    def run(self):
        stage, world = self.stage, self.world
        if self.scenario.world != "all-return" or self.scenario.job == "replace":
            for one in world.lost:
                one.connect("hub")
                one.start()
        if self.scenario.job == "recover":
            self.recover()
        until(stage.is_whole, 180)

    def recover(self):
        stage, world = self.stage, self.world
        manual = (stage.checkout / "docs/guides/helm-chart.md").read_text().split("## Most volumes are lost")[1]
        lines = re.findall(r"^\$ kubectl (.*)", manual, re.M)
        best = world.survivors[-1]
        if lines[0].endswith("survivors"):
            survey = lines.pop(0)
            best = stage[until(lambda: re.search(r"(m-\d) runs(?!.*leads)", self.kubectl(best, survey)))[1]]
        if self.errs("wrong-machine"):
            wrong = next(one for one in world.survivors + world.lost if one is not best)
            self.ask_for_recovery(wrong, lines)
            until(lambda: re.search("start: (recover(ed|y refused)|ignoring|starting|waiting)", wrong.log.read_text()))
        if self.scenario.extra in ("corrupt-ahead", "full-volume"):
            self.overcome_refusal(best, lines)
        self.ask_for_recovery(best, lines)
        if self.scenario.world == "all-return":
            time.sleep(3)
            for one in world.lost:
                one.start()
        if self.errs("interruption"):
            limit = time.monotonic() + 15
            while not (best.data / "before-recover-1").exists() and time.monotonic() < limit:
                time.sleep(0.002)
            self.kubectl(best, "delete pod netcd-0")
        if self.errs("twice"):
            until(stage.is_whole, 120)
            self.ask_for_recovery(best, lines)

    def overcome_refusal(self, pod, lines):
        if self.scenario.extra == "full-volume":
            pod.leave_room(8192)
        self.ask_for_recovery(pod, lines)
        if not until(lambda: "recovery refused" in pod.log.read_text()):
            raise Fault(f"{pod} does not refuse")
        reason = self.kubectl(pod, "exec netcd-0 -- cat recover.refused")
        if found := re.search(r"give up its later writes: (echo (m-\d) > \S+)", reason):
            self.judge.given_up.add(found[2])
            self.kubectl(pod, f"exec netcd-0 -- sh -c '{found[1]}'")
        else:
            pod.leave_room(1 << 29)

    def ask_for_recovery(self, pod, lines):
        for line in lines:
            self.kubectl(pod, line)

    def kubectl(self, pod, line):
        if line.startswith("exec"):
            inner = line.split(" -- ", 1)[1].replace("/etc/netcd/start", "/mnt/start")
            return self.must(Command(self.stage, f"-C {pod.volume} {shlex.join(pod.variables())} {inner}", pod))
        if line.startswith("delete pod"):
            pod.stop()
            pod.start()
        return ""
