"""Follows the steps of a finding, and notes which commands were printed and which have run."""
import re
import shlex

from judge import Fault
from terminal import Command
from tired_operator import Operator

# The operator takes such a step only if the incident says that it applies, or if it changes nothing.
CONDITIONAL = r"Only if |If |Or |Otherwise |With "
READS_ONLY = r"\b(doctor|journalctl|tail -q|endpoint|check db|ls|ss|df|lslocks)\b"
ON_NODE = "etcdctl doctor --node"
STARTS = r"Start (.* again|.* Then nothing is lost|the members that do not run)\.$"
PLACEHOLDER = r"(?<![\w/-])(?!ETCD)[A-Z][A-Z_]{2,}\b(?!=[a-z0-9'])|(?<==)NAME(?==)"

# The machines have no systemd and no Kubernetes, and the kernel's log is not theirs.
STAND_INS = {
    "journalctl": 'cat "$MEMBER_LOG"',
    **dict.fromkeys(["systemctl", "timedatectl", "kubeadm", "kubectl", "dmesg", "iostat"], "true"),
    "ping": 'exec busybox ping -i 0.1 "$@"',
}


def shape_of(line):
    """The program and its subcommand, such as "etcdctl member replace"."""
    program, *rest = [word for word in shlex.split(line) if not re.match(r"-|\w+=", word)]
    if program not in ("etcd", "etcdctl", "etcdutl", "systemctl"):
        return program
    has_two = rest[0] in ("member", "alarm", "endpoint", "snapshot", "backup", "certs", "check", "downgrade",
                          "node")
    return " ".join([program, *rest[:1 + has_two]])


class Follower:
    def __init__(self, checkup):
        self.checkup, self.stage = checkup, checkup.stage
        self.operator = Operator(self.stage, checkup.judge, checkup)
        (folder := self.stage.root / "start").mkdir(exist_ok=True)
        for name, script in STAND_INS.items():
            (folder / name).write_text(f"#!/bin/sh\n{script}\n")
            (folder / name).chmod(0o755)

    def note(self, what, name):
        with open(self.stage.logs / "remedies", "a") as file:
            print(what, name, sep="\t", file=file)

    def follow(self, finding):
        checkup = self.checkup
        self.note("rule", f"{'directory' if 'etcdutl doctor' in checkup.line else 'cluster'} {finding['rule']}")
        for step in finding["next"]:
            text, line = step["text"], step.get("command")
            if line and shape_of(line) != "etcdutl node start":
                self.note("printed", shape_of(line))
            if self.is_taken(text, line):
                self.act(checkup.before, text)
                if line and shape_of(line) == "etcdutl node start":
                    # The drills of the installers run that command.
                    self.start(f"{self.stage.desk}")
                elif line:
                    self.paste(text, line)
                    self.note("ran", shape_of(line))
                elif re.match(STARTS, text):
                    self.start(text)
                self.act(checkup.after, text)

    def is_taken(self, text, line):
        checkup = self.checkup
        if checkup.skips and re.search(checkup.skips, text):
            return False
        if not re.match(CONDITIONAL, text) or checkup.applies and re.search(checkup.applies, text):
            return True
        return line and re.search(READS_ONLY, line) and not self.lacks(line)

    def lacks(self, line):
        return set(re.findall(PLACEHOLDER, line)) - {"DIR", *self.checkup.fills}

    @staticmethod
    def act(actions, text):
        for pattern, action in actions.items():
            if re.search(pattern, text):
                action()

    def start(self, text):
        for one in self.operator.named(text) or [one for one in self.checkup.machines if not one.runs]:
            one.stop()
            one.start()

    def paste(self, text, line):
        checkup, named = self.checkup, self.operator.named(text)
        if lacking := self.lacks(line):
            raise RuntimeError(f"the incident has no words for {lacking} in: {line}")
        machine = checkup.machine if "etcdctl " in line else next(iter(named), checkup.machine)
        if line == ON_NODE:
            machine = next(iter(self.stage.named(text)), checkup.machine)
        fills = {"DIR": (machine or checkup.machines[0]).data} | checkup.fills
        line = re.sub(PLACEHOLDER, lambda word: str(fills[word[0]]), line) + checkup.adds.get(shape_of(line), "")
        if shape_of(line) in ("etcdctl member replace", "etcdctl member add", "etcdctl recover"):
            if failure := self.operator.follow(line):
                raise Fault(f"{line} has failed: {failure[-400:]}")
        elif shape_of(line) == "etcdutl salvage":
            # Its exit code tells how much it has saved, and its last line how to go on.
            command = Command(self.stage, line, machine)
            command.succeeds()
            if not (restore := re.search(r"(?m)^  (etcdutl restore .*)", command.printed)):
                raise Fault(f"{line} has failed: {command.text[-400:]}")
            self.paste(text, restore[1].strip())
        elif shape_of(line) == "etcd gateway":
            # It runs until the drill ends.
            Command(self.stage, line, machine)
        else:
            # The operator agrees to the plan.
            line += " --yes" * (shape_of(line) == "etcdutl recover")
            line = f"PATH={self.stage.go}:$PATH {line}" if "etcdctl of Go" in text else line
            log = (machine or checkup.machines[0]).log
            command = Command(self.stage, f"MEMBER_LOG={log} sh -c {shlex.quote(line)}", machine, knows_cluster=True)
            # These tell in their exit codes what they have found.
            reports = re.search(r"\b(doctor|grep|reclaim|verify)\b", line)
            if not command.succeeds() and (not reports or command.text.startswith("Error:")):
                raise Fault(f"{line} has failed: {command.text[-400:]}")
