"""The operator's shell. Its output is one line of text, in which the lines to copy stand between « and »."""
import re
import subprocess
import tempfile
import time

import nodes
from judge import Fault

TO_COPY = re.compile(r"^(?:  (?=etcd|ETCD|rsync|ssh|--survivor|--lost)|(?=ETCD_))(.*)$", re.M)


class Command:
    def __init__(self, stage, line, machine=None, knows_cluster=False):
        """Starts a line on a member's machine, or else on the administrator's, which knows the endpoints."""
        self.stage, self.read = stage, 0
        uses_node = stage.scenario.job == "doctor" and (" --node" in line or machine and machine is stage.desk)
        machine = machine or uses_node and stage.desk
        stage.note(f"{machine or 'admin'}$ {line}")
        endpoints = {"ETCDCTL_ENDPOINTS": ",".join(one.url for one in stage.machines)}
        settings = f". {stage.folder}/admin/env; " if stage.scenario.layout == "init" and not machine else ""
        cluster = stage.credentials | endpoints if knows_cluster or not machine else {}
        enter = machine.enter if machine else []
        if uses_node:
            cluster = {name: value for name, value in stage.credentials.items() if name == "ETCDCTL_USER"}
            enter = enter + nodes.enter(machine)
        with tempfile.NamedTemporaryFile(dir=stage.root, delete=False) as out:
            self.path = out.name
            self.process = subprocess.Popen(
                [*enter, "sh", "-c", f"{settings}exec env {line}"], stdout=out, stderr=out,
                env=stage.plain | cluster, cwd=stage.root)

    @property
    def printed(self):
        with open(self.path, errors="replace") as file:
            return file.read()

    @property
    def text(self):
        return " ".join(TO_COPY.sub(r"«\1»", self.printed).split())

    def expect(self, patterns, seconds=120):
        """Returns the next match of any pattern; None if the command ends first."""
        limit = time.monotonic() + seconds
        while time.monotonic() < limit:
            has_ended, text = self.process.poll() is not None, self.text
            if found := [match for one in patterns if (match := re.compile(one).search(text, self.read))]:
                first = min(found, key=re.Match.start)
                self.read = first.end()
                return first
            if has_ended:
                return None
            time.sleep(0.1)
        self.kill()
        raise Fault(f"the command waits without an instruction: {self.text[-200:]}")

    def succeeds(self):
        self.expect([])
        self.kill()
        return self.process.returncode == 0

    def kill(self):
        self.process.kill()
        self.stage.note(f"{self.printed}exit code {self.process.wait()}")
