"""What clients were promised, and whether the end of a drill keeps it."""
import base64

from stage import need, until

VALUE = "apple-apple-apple"
DAMAGED = "apple-apple-pears"


class Fault(Exception):
    """The instructions have done harm, or lead nowhere."""


class Judge:
    def __init__(self, stage):
        self.stage = stage
        self.revision = self.term = 0

        # For each acknowledged key, the disks and backups that still had it after the incident.
        self.holders = {}

        # The members whose writes the operator has agreed to lose.
        self.given_up = set()
        self.values = {VALUE}

        # The second cluster before the incident, if there is one.
        self.event_files, self.event_keys = {}, {}

    def write(self, machine, prefix, count=3):
        for number in range(count):
            key = f"drill/{prefix}/{number:02}"
            header = need(until(lambda key=key: self.stage.ask(machine, "put", key, VALUE)), f"write {key}")["header"]
            self.holders[key] = set()
            self.revision, self.term = max(self.revision, header["revision"]), max(self.term, header["raft_term"])

    def count_holders(self, backup=b""):
        """Searches the bytes of the files, and so shares no code with a recovery."""
        places = {one.name: one.held_bytes() for one in self.stage.machines}
        places["backup"] = backup
        for key, holders in self.holders.items():
            holders.update(name for name, content in places.items() if key.encode() in content)

    def accept_fall(self, machine):
        """The operator has chosen the history of this member, and was told that clients have seen higher revisions."""
        header = need(until(lambda: self.stage.serves(machine)), f"read at {machine}")["header"]
        self.revision, self.term = header["revision"], header["raft_term"]

    def watch_events(self):
        for one in self.stage.machines:
            need(until(lambda one=one: self.stage.ask(one.events, "put", f"event/{one}", VALUE)), "write an event")
        self.event_keys, self.event_files = self.read_events(), self.describe_events()

    def describe_events(self):
        return {name: value for one in self.stage.machines for name, value in one.describe_events().items()}

    def read_events(self):
        """What each member of the second cluster answers. Its term may rise with the incident."""
        def ask(one, *arguments):
            if answer := until(lambda: self.stage.ask(one.events, *arguments, seconds=5), 30):
                return answer
            raise Fault(f"the second cluster does not answer {arguments} on {one}")

        found = {}
        for one in self.stage.machines:
            read = ask(one, "get", "--prefix", "")
            found[f"its keys on {one}"] = read.get("kvs"), read["header"]["revision"], read["header"]["cluster_id"]
            found[f"its members on {one}"] = sorted(ask(one, "member", "list")["members"], key=lambda row: row["ID"])
        return found

    def check_events(self, cause, with_keys=False):
        """Keys need a quorum, which the incident may cost the second cluster too."""
        def compare(before, now):
            if changed := sorted(name for name in before | now if before.get(name) != now.get(name)):
                raise Fault(f"the second cluster has changed after {cause}: {changed}")

        compare(self.event_files, self.describe_events())
        if with_keys:
            compare(self.event_keys, self.read_events())

    def check_keys(self, found):
        """Returns the number of writes whose loss was confirmed."""
        missing = {key: holders for key, holders in self.holders.items() if holders and key not in found}
        if lost := {key: holders for key, holders in missing.items() if holders - self.given_up}:
            raise Fault(f"{len(lost)} acknowledged writes are lost, which {sorted(set.union(*lost.values()))} held")
        return len(missing)

    def check_cluster(self):
        """Returns the number of writes whose loss was confirmed."""
        stage, machines = self.stage, self.stage.machines

        def ask(one, *arguments):
            if answer := until(lambda: stage.ask(one, *arguments, seconds=5), 30):
                return answer
            raise Fault(f"{one} does not answer {arguments}")

        header = ask(machines[0], "put", "last", "write")["header"]
        reads = [ask(one, "get", "--prefix", "drill/") for one in machines]
        confirmed = max(self.check_keys({base64.b64decode(pair["key"]).decode() for pair in read.get("kvs", [])
                                         if base64.b64decode(pair["value"]).decode() in self.values})
                        for read in reads)
        if header["revision"] <= self.revision or header["raft_term"] < self.term:
            raise Fault(f"revision {self.revision} and term {self.term} have fallen to {header}")
        answering = sorted(read["header"]["member_id"] for read in reads)
        for one, read in zip(machines, reads, strict=True):
            listed = ask(one, "member", "list")["members"]
            if read["header"]["cluster_id"] != header["cluster_id"] or sorted(row["ID"] for row in listed) != answering:
                raise Fault(f"{one} is of another cluster, or lists other members: {listed}")
            if sum(not row.get("isLearner") for row in listed) != stage.scenario.size:
                raise Fault(f"the number of voters has changed: {listed}")
        hashes = [ask(one, "endpoint", "hashkv", f"--rev={header['revision']}")[0]["HashKV"]["hash"]
                  for one in machines]
        if len(set(hashes)) > 1:
            raise Fault(f"the hashes differ: {hashes}")
        return confirmed
