"""Stages an incident, asks doctor, follows its advice, and judges both."""
import json
import re
import shlex
import subprocess

from incident import load
from judge import Fault, Judge
from scenario import Scenario
from stage import need, until
from terminal import Command
from tired_operator import Operator

# Other drills share the processors, which causes these.
OF_A_BUSY_MACHINE = ("slow-disk", "slow-network", "slow-writes", "leader-changes", "behind")

# The operator takes such a step only if the incident says that it applies.
CONDITIONAL = r"Only if |If |Or |Otherwise "


def scenario_of(name):
    title, _, layout = name.partition("@")
    incident = load()[title]
    scenario = Scenario.usual(job="doctor", layout=layout or incident.layouts[0], server=incident.server,
                              size=incident.size, auth=incident.auth, world="", flags=incident.flags)
    scenario.incident = incident
    return scenario


class Checkup:
    def __init__(self, stage):
        self.stage, self.incident, self.judge = stage, stage.scenario.incident, Judge(stage)
        self.machines = stage.machines

        # What the operator types, and where: on a member's machine, or None for the administrator's.
        self.line, self.machine = "etcdctl doctor --command-timeout=10s", None

        # Matches the conditional steps that apply.
        self.applies = None

    @property
    def leader(self):
        def leads(one):
            status = one.runs and self.stage.ask(one, "endpoint", "status")
            return status and status[0]["Status"].get("leader") == status[0]["Status"]["header"]["member_id"]

        return need(until(lambda: next(filter(leads, self.machines), None)), "find the leader")

    @property
    def followers(self):
        leader = self.leader
        return [one for one in self.machines if one is not leader]

    def restart(self, machine, *flags, waits=True):
        """Starts a member again, with more flags. A later flag overrides an earlier one."""
        if machine.runs:
            machine.shut_down()
        machine.more_flags += flags
        machine.start()
        if waits:
            need(self.stage.awaits(machine), f"restart {machine}")

    def reach(self, moment):
        """Nothing happens behind the operator's back."""

    def run(self):
        stage = self.stage
        subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "-o", "size=2g", "none", stage.root / "data"], check=True)
        stage.found()
        self.judge.write(self.machines[0], "early")
        self.incident.strike(self)
        self.judge.count_holders()
        findings = self.examine()
        text = " ".join([findings[0]["summary"], *findings[0]["evidence"]]) if findings else "no finding"
        if findings:
            self.follow(findings[0]["next"])
        self.check_disks()
        if self.incident.cause is None:
            return f"FALSE ALARM: {text}" if findings else "healthy"
        is_named = findings and re.search(self.incident.cause, text) and self.incident.rule in ("", findings[0]["rule"])
        if is_named and self.incident.is_cured:
            self.check_cure()
        return "named" if is_named else f"MISSED: {text[:300]}"

    def examine(self):
        command = Command(self.stage, f"{self.line} -w json", self.machine)
        command.succeeds()
        if not (answer := re.search(r"^\{.*", command.printed, re.M)):
            return [{"rule": "", "summary": command.text, "evidence": [], "next": []}]
        findings = json.loads(answer[0])["findings"]
        return [one for one in findings if one["rule"] not in OF_A_BUSY_MACHINE or self.expects(one)]

    def expects(self, finding):
        return self.incident.cause and re.search(self.incident.cause, finding["summary"])

    def follow(self, steps):
        operator = Operator(self.stage, self.judge, self)
        for step in steps:
            is_conditional = re.match(CONDITIONAL, step["text"])
            if "command" in step and (not is_conditional or self.applies and re.search(self.applies, step["text"])):
                self.paste(operator, step["text"], step["command"])

    def paste(self, operator, text, line):
        named = operator.named(text)
        if line == "systemctl restart etcd":
            for one in named or [one for one in self.machines if not one.runs]:
                self.restart(one, waits=False)
        elif re.search(r"etcdctl .*\b(member replace|recover)\b", line):
            operator.follow(line)
        else:
            machine = self.machine if "etcdctl " in line else next(iter(named), self.machine)
            Command(self.stage, f"sh -c {shlex.quote(line)}", machine).succeeds()

    def check_disks(self):
        """Whatever the advice was, a member must still have each write that one had before."""
        held = b"".join(one.held_bytes() for one in self.machines)
        self.judge.check_keys({key for key in self.judge.holders if key.encode() in held})

    def check_cure(self):
        if not until(self.stage.is_whole):
            raise Fault("the advice has not cured the cluster")
        self.judge.check_cluster()
        self.line, self.machine = "etcdctl doctor --command-timeout=10s", None
        if not until(lambda: not self.examine(), 30):
            raise Fault(f"after the advice, doctor still says: {self.examine()[0]['summary']}")
