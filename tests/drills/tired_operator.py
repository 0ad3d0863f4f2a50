"""An operator who does what is printed, answers yes, and makes the scenario's one mistake.

Commands run verbatim, with the member's directories for DIR. Only rsync and ssh are stood in for.
"""
import re
import shlex
import time

from judge import Fault
from terminal import Command

TURN_OFF = r"First turn off the automatic restarts of ([^.]*)\."
STOP = r"Stop ([^.]*) now"
OFFLINE = r"On the machine of (m-\d), run this[^«]*Then start it[^«]*«([^»]*)»"
START = r"Start (m-\d) now, with its usual settings"
JOIN = r"Start (m-\d) now(?::|, on an empty)[^«]*((?:«[^»]*» ?)*«(?:ssh|ETCD_INITIAL_CLUSTER_STATE)[^»]*»)"
DISARM = r"If its cause is gone, run (etcdctl alarm disarm --expect-cluster=[0-9a-f]+)"
PLAN = r"Plan: 1\. (You|Recover)"
INSTRUCTIONS = [PLAN, TURN_OFF, STOP, OFFLINE, START, JOIN, "Error: "]


class Stopped(Exception):
    """A step has failed, or was interrupted. Its argument is the text that the operator reads."""


class Operator:
    def __init__(self, stage, judge, world):
        self.stage, self.judge, self.world, self.scenario = stage, judge, world, stage.scenario
        self.mistake = self.scenario.mistake

    def named(self, text):
        return [self.stage[name] for name in re.findall(r"m-\d", text)]

    def errs(self, mistake):
        if self.mistake != mistake:
            return False
        self.stage.note(f"mistake: {mistake}")
        self.mistake = None
        return True

    def reach(self, moment):
        self.world.reach(moment)
        if self.scenario.interrupted_at == moment and self.errs("interruption"):
            raise Stopped("")

    def paste(self, machine, line, knows_log=True):
        log = f" --wal-dir={machine.wal}" if machine.wal and knows_log else ""
        return Command(self.stage, line.replace("=DIR", f"={machine.data}{log}"), machine)

    def etcdctl(self, line):
        return Command(self.stage, line)

    def turn_off(self, machines):
        """Without a command to paste, the operator overlooks this step."""

    def stop(self, machine):
        machine.stop()

    def start(self, machine):
        machine.start()

    def must(self, command):
        if not command.succeeds():
            raise Stopped(command.text)
        return command.text

    def follow(self, line):
        """Runs a command that gives instructions while it waits. Returns None, or the text of a failure."""
        guide = self.etcdctl(f"{line} --yes")
        try:
            while (found := guide.expect(INSTRUCTIONS)) and found[0] != "Error: ":
                if found.re.pattern == PLAN:
                    self.judge.given_up |= set(re.findall(r"(m-\d): lost", guide.text))
                    self.reach("planned")
                elif found.re.pattern == TURN_OFF:
                    self.turn_off(self.named(found[1]))
                elif found.re.pattern == STOP:
                    for one in self.named(found[1]):
                        self.stop(one)
                elif found.re.pattern == OFFLINE:
                    self.reach("stopped")
                    self.start_recovered(self.recover_files(self.stage[found[1]], found[2]), guide)
                elif found.re.pattern == START:
                    self.reach("stopped")
                    self.start_recovered(self.stage[found[1]], guide)
                elif guide.process.poll() is None:
                    self.join(self.stage[found[1]], re.findall("«([^»]*)»", found[2]), "any wal-dir" in guide.text)
            if not guide.succeeds():
                return guide.text
            for disarm in re.findall(DISARM, guide.text):
                self.must(self.etcdctl(disarm))
            return None
        except Stopped as stopped:
            guide.kill()
            return str(stopped)

    def recover_files(self, chosen, line):
        """Returns the machine on which the command has succeeded."""
        other = next(one for one in self.world.survivors + self.world.lost if one is not chosen)
        if other.network == "hub" and self.errs("wrong-machine") and self.paste(other, line).succeeds():
            return other
        if self.errs("forgotten-flag"):
            # From memory, and beside a second survivor in the wrong terminal too.
            machine = other if other in self.world.survivors else chosen
            if self.paste(machine, "etcdutl recover --data-dir=DIR --yes", knows_log=False).succeeds():
                return machine
        if self.scenario.interrupted_at == "copying" and self.errs("interruption"):
            cut = self.paste(chosen, line)
            while cut.process.poll() is None and not (chosen.data / "before-recover-1").exists():
                time.sleep(0.002)
            cut.kill()
        for _ in range(2 if self.mistake == "twice" else 1):
            self.must(self.paste(chosen, line))
        return chosen

    def start_recovered(self, machine, guide=None):
        self.reach("recovered")

        # Go etcd checks nothing itself, so its operator has to see a warning in the other terminal. netcd's does not.
        if self.scenario.server == "go" and guide and guide.process.poll() is not None:
            raise Stopped(guide.text)
        logged = machine.log.stat().st_size
        self.start(machine)
        if not self.stage.awaits(machine):
            log = machine.log.read_bytes()[logged:].decode()
            if not (undo := re.search(r'etcdutl recover --undo[^"\\\n]*', log)):
                raise Fault(f"the recovered {machine} does not serve: {log[-300:]}")
            raise Stopped(self.must(self.paste(machine, f"{undo[0]} --yes")))
        self.reach("started")

    def join(self, machine, lines, moves_log):
        self.reach("added")
        self.make_room(machine, lines, moves_log)
        machine.connect("hub")
        self.start(machine)
        # Its first attempt may fail while the network still takes the machine for unreachable.
        machine.is_supervised = True
        self.stage.note(f"started {machine} without data")
        self.reach("joined")

    def make_room(self, machine, lines, moves_log):
        machine.wipe(with_log=moves_log)
        machine.settings = dict(shlex.split(line)[0].split("=", 1) for line in lines if line.startswith("ETCD_"))
        self.deliver(lines)

    def deliver(self, lines):
        for *_, source, target in (shlex.split(line) for line in lines if line.startswith("rsync")):
            self.stage.copy(source, target.split(":")[-1])
