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
