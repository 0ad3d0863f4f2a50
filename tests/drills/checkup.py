"""Stages an incident, asks doctor, follows its advice, and judges both."""
import json
import random
import re
import subprocess
import time

from advice import ON_NODE, Follower
from incident import load
from judge import Fault, Judge
from scenario import Scenario
from stage import need, until
from staging import lead
from terminal import Command

USUAL = "etcdctl doctor --command-timeout=10s"


def text_of(finding):
    return " ".join([finding["summary"], *finding["evidence"]])


def scenario_of(name):
    """The name is GROUP/NAME@LAYOUT, or varied/SEED."""
    title, _, layout = name.partition("@")
    is_varied = title.startswith("varied/")
    pick = random.Random(title).choice
    if is_varied:
        title = pick(sorted(name for name, one in load().items() if one.varies))
    incident = load()[title]
    chosen = {name for name in sorted(incident.varies) if is_varied and pick([False, True])}
    layout = ("http-port" if "tls" in chosen else "two-cas" if "cas" in chosen
              else "kubeadm" if is_varied and "tls" in incident.varies else layout or incident.layouts[0])
    server = {"go": "netcd", "netcd": "go"}[incident.server] if "server" in chosen else incident.server
    words = [title] * is_varied + sorted(chosen & {"leader", "restart"})
    scenario = Scenario.usual(job="doctor", layout=layout, server=server, size=incident.size, auth=incident.auth,
                              world=" ".join(words), flags=incident.flags)
    scenario.incident, scenario.is_varied, scenario.chosen = incident, is_varied, chosen
    return scenario


class Checkup:
    def __init__(self, stage):
        self.stage, self.incident, self.judge = stage, stage.scenario.incident, Judge(stage)
        self.machines, self.survivors, self.lost = stage.machines, stage.machines, []

        # What the operator types, and where: on a member's machine, or None for the administrator's.
        self.line, self.machine = USUAL, None

        # The machine that the incident strikes, and the one that leads when it does.
        self.victim = self.machines[min(self.incident.victim, len(self.machines) - 1)]
        self.first_leader = self.victim if "leader" in stage.scenario.chosen else next(
            (one for one in self.machines if one is not self.victim), self.victim)

        # Other drills share the processors, which can cause these findings.
        self.noise = {"slow-disk", "slow-network", "slow-writes", "leader-changes", "behind"}

        # Match the conditional steps that apply, and the other steps that the operator leaves out.
        self.applies = self.skips = None

        # What the operator writes for the words in capitals.
        self.fills = {"HOST": self.machines[0].address}

        # What the operator adds to a command, by its program and subcommand.
        self.adds = {}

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
        incident, follower = self.incident, Follower(self)
        if incident.varies:
            lead(self, self.first_leader)
        incident.strike(self)
        self.judge.count_holders()
        if stage.scenario.is_varied or incident.source and not incident.rule and "etcdutl" not in self.line:
            return self.run_blind(follower)
        findings, notes = self.examine()
        chosen = [one for one in findings + notes if one["rule"] == incident.rule] if incident.rule else findings
        text = text_of(chosen[0]) if chosen else f"no such finding: {findings}"
        if chosen:
            follower.follow(chosen[0])
        self.check_disks()
        if incident.cause is None:
            return f"FALSE ALARM: {text}" if findings else "healthy"
        if not chosen or not re.search(incident.cause, text):
            return f"MISSED: {text[:400]}"
        if chosen[0] in findings[1:] and not incident.is_effect:
            return f"MISSED: it begins with {findings[0]['summary']}"
        if incident.is_cured:
            self.check_cure()
        return "named"

    def run_blind(self, follower):
        """The operator reads only the first finding, and goes to a member's machine if that says so."""
        incident, end = self.incident, "named"
        if "restart" in self.stage.scenario.chosen:
            self.restart_running()
        is_stopped = not any(one.runs for one in self.machines)
        first = outside = next(iter(self.examine()[0]), None)
        if first and not self.names_cause(first) and (step := next(
                (one for one in first["next"] if one.get("command") == ON_NODE), None)):
            self.go_to(next(iter(self.stage.named(step["text"])), self.victim))
            first, end = next(iter(self.examine()[0]), None), "named on the node"
        if first:
            follower.follow(first)
        self.check_disks()
        if not first or not self.names_cause(first):
            miss = f"MISSED: {text_of(first)[:400]}" if first else "CALLED HEALTHY"
            return f"missed as expected: {incident.known_miss}" if incident.known_miss else miss
        if incident.is_cured:
            self.check_cure()
        for one in self.machines:
            one.stop()
        self.line, self.machine = USUAL, None
        if not is_stopped and self.examine()[0][0]["summary"] == outside["summary"]:
            raise Fault(f"a stopped cluster gets the same verdict: {outside['summary']}")
        return end

    def names_cause(self, finding):
        return re.search(self.incident.cause, text_of(finding))

    def go_to(self, machine):
        self.line, self.machine, self.stage.desk = f"{ON_NODE} --command-timeout=10s", machine, machine

    def restart_running(self):
        """As after a power cut. A member logs why it has no quorum only after some seconds."""
        running = [one for one in self.machines if one.runs]
        for one in running:
            one.stop()
        for one in running:
            one.start()
        time.sleep(9)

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
        self.line, self.machine = USUAL, None
        if not until(lambda: not self.examine()[0], 30):
            raise Fault(f"after the advice, doctor still says: {self.examine()[0]}")
