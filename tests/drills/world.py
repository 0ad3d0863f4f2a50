"""The incident, and what the machines do afterwards without the operator's knowledge."""
import json
import subprocess
import time

from database import diverge
from judge import DAMAGED, VALUE, Fault
from stage import need, until
from terminal import Command


class World:
    def __init__(self, stage, judge):
        self.stage, self.judge, self.scenario = stage, judge, stage.scenario
        turned = stage.machines[self.scenario.first:] + stage.machines[:self.scenario.first]
        kept = self.scenario.size // 2 if self.scenario.job == "recover" else self.scenario.size - 1
        self.survivors, self.lost = turned[:kept], turned[kept:]
        self.backup = stage.root / "backup" if self.scenario.extra.endswith("backup") else None
        self.passed = set()

    def strike(self):
        stage, scenario = self.stage, self.scenario
        self.judge.write(self.lost[0], "early")
        for one in stage.machines:
            need(stage.awaits(one), f"read at {one}")
        if scenario.extra == "corrupt":
            self.corrupt(min(self.survivors, key=str))
        behind = self.survivors[:scenario.behind] if scenario.job == "recover" and scenario.extra != "corrupt" else []
        if scenario.extra == "corrupt-ahead":
            behind = self.survivors[:1]
        if scenario.extra == "close-backup":
            self.stop_with_unapplied_entries(behind[0])
        if scenario.extra == "continuous-backup":
            self.back_up()
        for one in behind:
            one.connect(None)
            self.reset_connections(one)
        if scenario.extra != "corrupt":
            self.judge.write(self.lost[0], "late")
        if scenario.extra == "corrupt-ahead":
            self.corrupt(self.survivors[-1])
        saved = self.back_up() if self.backup else b""
        for one in self.lost:
            one.connect("island")
        for one in self.lost:
            self.lose(one)
        for one in behind:
            one.connect("hub")
        if scenario.world == "partition":
            self.write_elsewhere("apart")
        if scenario.extra == "stopped":
            self.survivors[-1].stop()
        self.judge.count_holders(saved)
        for one in self.lost:
            one.is_supervised = scenario.world == "supervised"
        stage.note(f"{self.lost} are lost, and {behind} are behind")

    def back_up(self):
        """Returns bytes with the keys that the backup has."""
        stage, source = self.stage, self.lost[0]
        if self.scenario.extra == "continuous-backup":
            line = f"ETCDCTL_ENDPOINTS={source.url} etcdctl backup run --once --to={self.backup}"
            need(Command(stage, line).succeeds(), "run the backup")
            return " ".join(self.judge.holders).encode()
        need(until(lambda: stage.ask(source, "snapshot", "save", self.backup, seconds=20)), "save a backup")
        return self.backup.read_bytes()

    def stop_with_unapplied_entries(self, machine):
        """They make no revision, which only a replay shows. Until then, the log seems to reach the backup."""
        machine.shut_down()
        older = (database := machine.data / "member/snap/db").read_bytes()
        machine.start()
        for _ in range(5):
            need(until(lambda: self.stage.ask(machine, "del", "nothing")), "add an entry")
        machine.stop()
        database.write_bytes(older)

    def reset_connections(self, machine):
        """Otherwise the kernel delivers the missed writes later."""
        subprocess.run([*machine.enter, "ss", "--kill", "--tcp"], capture_output=True)

    def lose(self, machine):
        if self.scenario.world in ("wiped", "supervised", "off"):
            machine.wipe()
        if self.scenario.world != "partition":
            machine.stop()
            machine.connect(None if self.scenario.world == "off" else "hub")

    def corrupt(self, machine):
        need(self.stage.awaits(machine), f"read at {machine}")
        machine.shut_down()
        database = machine.data / "member/snap/db"
        database.write_bytes(diverge(database.read_bytes(), VALUE.encode(), DAMAGED.encode()))
        machine.start()
        member = need(until(lambda: self.stage.serves(machine)), "restart")["header"]["member_id"]

        # The request of the leader's periodic check, which etcdctl cannot make. The gateway refuses our certificate.
        digits = bytes(member >> shift & 0x7F | 0x80 for shift in range(0, 63, 7)) + bytes([member >> 63])
        body = b"\x08\x01\x10" + digits + b"\x18\x02"
        own = self.stage.credentials
        flags = ["--cacert", own["ETCDCTL_CACERT"], "--cert", own["ETCDCTL_CERT"]] if "ETCDCTL_CERT" in own else []
        if "ETCDCTL_USER" in own:
            login = subprocess.check_output(["curl", "-s", f"http://{machine.address}:2382/v3/auth/authenticate", "-d",
                                             '{"name":"root","password":"secret"}'], env=self.stage.plain)
            flags = ["-H", f"token: {json.loads(login)['token']}"]

        def is_raised():
            subprocess.run(["curl", "-s", "-m5", "--http2-prior-knowledge", "-H", "content-type: application/grpc",
                            *flags, "--data-binary", "@-", f"{machine.url}/etcdserverpb.Maintenance/Alarm"],
                           input=len(body).to_bytes(5, "big") + body, env=self.stage.plain, capture_output=True)
            return all("CORRUPT" in str(self.stage.ask(one, "endpoint", "status"))
                       for one in self.survivors if one.network)

        need(until(is_raised), "raise the alarm")

    def write_elsewhere(self, prefix, count=3):
        if self.scenario.extra != "corrupt" or prefix == "anew":
            self.judge.write(self.lost[0], prefix, count)
            self.judge.count_holders()

    def reach(self, moment):
        """Called at the steps of a recovery: planned, stopped, recovered and started."""
        if moment in self.passed:
            return
        self.passed.add(moment)
        if self.scenario.world == "supervised" and moment == "stopped":
            self.let_empty_members_found()
        elif self.scenario.world in ("one-returns", "all-return", "partition") and moment == self.scenario.moment:
            self.come_back(moment)

    def let_empty_members_found(self):
        if until(lambda: self.stage.serves(self.lost[0]), 12):
            if self.scenario.layout == "init":
                raise Fault("members of init have founded their cluster again")
            self.stage.note(f"{self.lost} have founded an empty cluster")
            self.judge.given_up -= {one.name for one in self.lost}
            self.write_elsewhere("anew", count=10 if self.scenario.first % 2 else 1)

    def come_back(self, moment):
        scenario = self.scenario
        back = self.lost[:1] if scenario.world == "one-returns" else self.lost
        self.stage.note(f"{back} come back")
        for one in back:
            one.connect("hub")
            one.start()
        if moment == "started":
            time.sleep(6)
            if (scenario.world, scenario.server) == ("partition", "netcd"):
                # The waiting command must notice them before the operator takes their data.
                self.judge.given_up -= {one.name for one in back}
                self.judge.write(next(one for one in self.survivors if one.runs), "recovered")
                self.judge.count_holders()
                if until(lambda: not all(one.runs for one in back), 30):
                    raise Fault("the recovered member has ended a working majority")
            return
        if back == self.lost:
            self.write_elsewhere("back")
        until(lambda: all(b":2380" in subprocess.check_output([*one.enter, "ss", "-Hltn"]) for one in back))
        time.sleep(3)

        # An earlier consent does not cover members that netcd's programs can still notice. Go etcd does not look.
        if scenario.server == "netcd" or not any(any(one.data.glob("before-recover-*")) for one in self.survivors):
            self.judge.given_up -= {one.name for one in back}
