"""The operator works on a machine of an installer, pastes the commands of etcdutl node, and first makes every slip."""
import contextlib
import re
import subprocess

from installers import EVENTS, MAIN
from judge import Fault
from lost_member import Replacing
from lost_quorum import Recovering
from stage import until
from terminal import Command
from tired_operator import Operator

CONNECTION = r" --(?:node|endpoints)(?:=\S+)?"


class OnNode(Operator):
    def __init__(self, stage, judge, world):
        super().__init__(stage, judge, world)
        self.desk, self.repeats = world.survivors[0], self.mistake == "twice"

        # The commands whose output the operator still has in view.
        self.screen = []

    def run(self):
        doctor = Command(self.stage, f"etcdctl --node={self.desk.file(MAIN)} doctor --sample=1s", self.desk)
        doctor.succeeds()
        for line in re.findall(r"(?m)^ *\$ (etcdctl .*\b(?:member|recover|alarm) .*)", doctor.printed):
            self.aim_at_events(line + " --yes" * bool(re.search("replace|recover", line)))
        super().run()

    def slip(self, slips):
        """Each line must be refused on its machine, because the operator would follow its instructions too."""
        self.stage.note("slips:")
        for machine, line, command in [(machine, line, Command(self.stage, line, machine)) for machine, line in slips]:
            with contextlib.suppress(subprocess.TimeoutExpired):
                command.process.wait(60)
            command.kill()
            self.judge.check_events(f"{machine}$ {line}")
            if command.process.returncode <= 0:
                raise Fault(f"{machine} does not refuse {line}: {command.text[-400:]}")
        self.stage.note("end of slips")

    def aim_at_events(self, line, is_printed=True):
        """A typed command has no ID, so the second cluster's file or variables alone make it a command for that one."""
        bare, events = re.sub(CONNECTION, "", line), self.desk.file(EVENTS)
        slips = [f"{bare} --node {events}", f"{self.desk.left_over} {line}"]
        slips += [f"{bare} --node={events}", f"{self.desk.left_over} {bare}"] * is_printed
        self.slip([(self.desk, one) for one in slips])

    def etcdctl(self, line):
        is_printed = bool(re.search(f"{CONNECTION}|--expect", line))
        if line.startswith("etcdctl") and not re.search(CONNECTION, line):
            line += f" --node={self.desk.file(MAIN)}"
        if re.search(r"\b(member|recover|alarm) ", line):
            self.aim_at_events(line, is_printed)
        self.screen = [Command(self.stage, line, self.desk)]
        return self.screen[0]

    def paste(self, machine, line, knows_log=True):
        log = f" --wal-dir={machine.inside(machine.wal)}" if machine.wal and knows_log else ""
        line = line.replace("=DIR", f"={machine.inside(machine.data)}{log}")
        if "--expect" in line:
            self.slip([(machine, re.sub(r"--data-dir=\S+( --wal-dir=\S+)?", f"--data-dir=/var/lib/{EVENTS}", line))])
        self.screen.append(Command(self.stage, line, machine))
        return self.screen[-1]

    def node(self, verb, machine):
        """Pastes the last such command that was printed for a machine. Returns whether there is one."""
        pattern = f"«(etcdutl node (?:{verb}) [^»]*--peer-urls={re.escape(machine.peer_url)}[^»]*)»"
        if not (lines := until(lambda: re.findall(pattern, " ".join(one.text for one in self.screen)), 2)):
            self.stage.note(f"no node {verb} was printed for {machine}")
            return False
        line, events = lines[-1], machine.file(EVENTS)
        self.slip([(machine, f"{line} --node={events}"), (machine, f"{line} --node {events}"),
                   *((other, line) for other in self.stage.machines if other is not machine)])
        if not (command := Command(self.stage, line, machine)).succeeds():
            raise Fault(f"{machine} refuses {line}: {command.text[-400:]}")
        if self.repeats:
            # This may be refused: a waiting recovery gives a stopped member a new ID.
            Command(self.stage, f"{machine.left_over} {line}", machine).succeeds()
        self.judge.check_events(f"{machine}$ {line}")
        return True

    def turn_off(self, machines):
        for one in machines:
            if one.network == "hub":
                self.stop(one)

    def stop(self, machine):
        if not self.node("stop", machine):
            super().stop(machine)

    def start(self, machine):
        if not self.node("start|restore", machine):
            super().start(machine)

    def make_room(self, machine, lines, moves_log):
        if not self.node("join", machine):
            raise Fault(f"no command makes room for {machine}")


class ReplacingOnNode(OnNode, Replacing):
    pass


class RecoveringOnNode(OnNode, Recovering):
    pass
