"""Stages an incident, asks doctor, follows its advice, and judges both."""
import json
import re
import subprocess

from advice import Follower
from incident import load
from judge import Fault, Judge
from scenario import Scenario
from stage import need, until
from terminal import Command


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
        self.machines, self.survivors, self.lost = stage.machines, stage.machines, []

        # What the operator types, and where: on a member's machine, or None for the administrator's.
        self.line, self.machine = "etcdctl doctor --command-timeout=10s", None

        # Other drills share the processors, which can cause these findings.
        self.noise = {"slow-disk", "slow-network", "slow-writes", "leader-changes", "behind"}

        # Match the conditional steps that apply, and the other steps that the operator leaves out.
        self.applies = self.skips = None

        # What the operator writes for the words in capitals.
        self.fills = {"HOST": self.machines[0].address}

        # What the operator does before and after a step, by a pattern for its text.
        self.before, self.after = {}, {}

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
        incident, follower = self.incident, Follower(self)
        findings, notes = self.examine()
        chosen = [one for one in findings + notes if one["rule"] == incident.rule] if incident.rule else findings
        text = " ".join([chosen[0]["summary"], *chosen[0]["evidence"]]) if chosen else f"no such finding: {findings}"
        if chosen:
            follower.follow(chosen[0])
        self.check_disks()
        if incident.cause is None:
            return f"FALSE ALARM: {text}" if findings else "healthy"
        if not chosen or not re.search(incident.cause, text):
            return f"missed as expected: {incident.known_miss}" if incident.known_miss else f"MISSED: {text[:400]}"
        if chosen[0] in findings[1:] and not incident.is_effect:
            return f"MISSED: it begins with {findings[0]['summary']}"
        if incident.is_cured:
            self.check_cure()
        return "named"

    def examine(self):
        """Returns the findings and the notes."""
        command = Command(self.stage, f"{self.line} -w json", self.machine, knows_cluster=True)
        command.succeeds()
        answer = json.loads(need(re.search(r'^\{"status.*', command.printed, re.M), f"run doctor: {command.text}")[0])
        return [one for one in answer["findings"] if not self.is_noise(one)], answer["notes"]

    def is_noise(self, finding):
        expected = self.incident.cause and re.search(self.incident.cause, finding["summary"])
        return finding["rule"] in self.noise and finding["rule"] != self.incident.rule and not expected

    def check_disks(self):
        """Whatever the advice was, a member must still have each write that one had before."""
        held = b"".join(one.held_bytes() for one in self.machines)
        self.judge.check_keys({key for key in self.judge.holders if key.encode() in held})

    def check_cure(self):
        if not until(self.stage.is_whole):
            raise Fault("the advice has not cured the cluster")
        self.judge.check_cluster()
        self.line, self.machine = "etcdctl doctor --command-timeout=10s", None
        if not until(lambda: not self.examine()[0], 30):
            raise Fault(f"after the advice, doctor still says: {self.examine()[0]}")
