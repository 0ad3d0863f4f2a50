"""The operator replaces a member with the manual's command; or moves it to a new machine, and replaces the CAs."""
import re

from judge import Fault
from machines import InitMachine
from stage import until
from terminal import Command
from tired_operator import Operator


class Replacing(Operator):
    def run(self):
        manual = (self.stage.checkout / "docs/guides/troubleshooting.md").read_text()
        line = re.search(r"^\$ (etcdctl member replace .*) --yes$", manual, re.M)[1]
        if self.errs("wrong-machine"):
            self.follow(line.replace("m3", self.world.survivors[0].name))
        self.replace(line.replace("m3", self.world.lost[0].name))

    def reach(self, moment):
        if moment == ("joined" if self.scenario.first % 2 else "added"):
            self.scenario.interrupted_at = moment
        if moment == "added" and self.scenario.world == "all-return" and moment not in self.world.passed:
            self.world.lost[0].start()
        super().reach(moment)

    def replace(self, line):
        if self.errs("forgotten-flag"):
            self.etcdctl(line).succeeds()
        for _ in range(4):
            until(lambda: all(map(self.stage.serves, self.world.survivors)))
            if (text := self.follow(line)) is None:
                if self.mistake == "twice":
                    self.follow(line)
                return
        raise Fault(f"the replacement does not end: {text[-300:]}")


class Rotating(Replacing):
    def run(self):
        stage, old = self.stage, self.world.lost[0]
        forgets_copy = self.errs("wrong-machine")
        new = InitMachine(stage, self.scenario.size)
        text = self.must(Command(stage, f"etcdutl certs add-member {new}={new.host} --replace={old}"))
        stage.machines.append(new)
        self.replace(re.search("«(etcdctl member replace[^»]*)»", text)[1])
        stage.machines.remove(old)
        if not new.segments:
            raise Fault(f"{new} lacks the wal-dir that all other members have")
        line, copies = "etcdutl certs rotate-ca --step=1", []
        while line:
            step = Command(stage, f"{line} --yes")
            if not step.succeeds():
                self.hand_out(copies, restarts=True)
                step = Command(stage, f"{line} --yes")
            text = self.must(step)
            if self.mistake == "twice":
                text = self.must(Command(stage, f"{line} --yes"))
            copies = re.findall("«(rsync[^»]*)»", text)
            self.hand_out(copies[forgets_copy:], restarts="Restart those of Go etcd" in text)
            forgets_copy = False
            self.judge.write(new, line[-1])
            self.judge.count_holders()
            line = "".join(re.findall("«(etcdutl certs rotate-ca[^»]*)»", text))

    def hand_out(self, copies, restarts):
        self.deliver(copies)
        for one in self.stage.machines if restarts and self.scenario.server == "go" else []:
            one.stop()
            one.start()
            if not self.stage.awaits(one):
                raise Fault(f"{one} does not serve with its new files")
