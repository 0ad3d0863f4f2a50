"""The operator's way through etcdctl recover, and through each of its refusals."""
import base64
import re
import shutil

from judge import DAMAGED, Fault
from stage import need, until
from terminal import Command
from tired_operator import Operator, Stopped

ATTEMPTS_MAX = 12
REMOVE = r"sign of that from (m-\d).*(etcdctl member remove \w+ --expect-cluster=\w+)"


class Recovering(Operator):
    def run(self):
        self.line, self.removed, self.saves = "etcdctl recover", [], []
        if self.world.backup and "--backup" in self.must(Command(self.stage, "etcdctl recover --help")):
            self.line += f" --backup={self.world.backup}"
        for one in self.world.survivors:
            # The plan asks for the files of stopped members that still have them.
            if self.scenario.extra == "local-files" or not (one.runs or self.scenario.extra == "close-backup"):
                self.line += f" --data-dir={one.data}" + (f" --wal-dir={one.wal}" if one.wal else "")
        for _ in range(ATTEMPTS_MAX):
            text = self.follow(self.line)
            if text == "" and self.scenario.extra == "new-laptop":
                self.change_laptop()
            while text:
                try:
                    text = self.read(text[max(0, text.find("Error: ")):], text)
                except Stopped as stopped:
                    text = str(stopped)
            if self.stage.is_whole() and "CORRUPT" not in str(self.stage.ask(self.world.lost[0], "alarm", "list")):
                if self.errs("twice"):
                    self.follow(self.line)
                self.save_again()
                return
        raise Fault("the instructions do not lead to a whole cluster")

    def save_again(self):
        """Pastes the commands once more that saved two clusters. By now their endpoints are of the same one."""
        saved = {file: file.read_bytes() for file in self.stage.root.glob("split-*.db")}
        need(len(saved) == len(self.saves), "find the snapshots of both clusters")
        for line in self.saves:
            self.etcdctl(line).succeeds()
        if replaced := [file.name for file, content in saved.items() if file.read_bytes() != content]:
            raise Fault(f"the repeated advice has replaced {replaced}")

    def change_laptop(self):
        """A colleague takes over, who lacks the note of the interrupted run, but has all disks."""
        shutil.rmtree(self.stage.root / ".local/state")
        self.start_recovered(self.world.survivors[0])
        text = self.follow("etcdctl recover" + "".join(f" --data-dir={one.data}" for one in self.world.lost))
        for line in re.findall("To add it again[^«]*«([^»]*)»", text):
            self.finish(line)

    def read(self, error, text):
        """Takes the first way on that applies, and sets the next command. Returns a further text to read."""
        if "two clusters accept writes" in error:
            self.merge(error)
        elif self.scenario.takes_other_way and self.take_other_way(error):
            pass
        elif found := re.search("with this flag added: «([^»]*)»", error):
            self.line += f" {found[1]}"
        elif found := re.search(r"data of (m-\d), and give up[^:]*: stop ([^«]*)«([^»]*)»[^«]*«([^»]*)»", error):
            if b"drill/early" in self.stage[found[1]].held_bytes():
                for one in self.named(found[2]):
                    self.stop(one)
            self.line = found[3] if b"drill/early" in self.stage[found[1]].held_bytes() else found[4]
        elif found := re.search(r"(m-\d) was recovered, but the chosen member is (m-\d)[^«]*«([^»]*)»", error):
            self.stage[found[1]].wipe(with_log="any wal-dir" in error)
            self.start_recovered(self.recover_files(self.stage[found[2]], found[3]))
        elif restores := re.findall(r"machine of (m-\d)[^«]*«(etcdutl restore[^»]*)»", error):
            if not self.report(error, text):
                self.restore(restores, "any wal-dir" in error)
        elif found := re.search(r"(?:switched off|keep the sound data|reaches them)[^«]*«(etcdctl[^»]*)»", error):
            self.line = found[1] + "".join(re.findall(r" --backup=\S+", self.line)[:"--backup" not in found[1]])
        elif not self.report(error, text):
            return self.bring_back(error)
        return None

    def take_other_way(self, error):
        """Returns whether the refusal has a second way."""
        if found := re.search("with values that may be damaged: «([^»]*)»", error):
            self.judge.values.add(DAMAGED)
            self.line = found[1]
        elif found := re.search(r"Or keep m-\d, and give up the writes that only (m-\d) has: «([^»]*)»", error):
            self.judge.given_up.add(found[1])
            self.line = found[2]
        elif found := re.search(r"give up that of (m-\d)([^«]*)«(etcdctl member replace[^»]*)»$", error[-250:]):
            self.judge.given_up.add(found[1])
            if "the revision may fall" in found[2]:
                self.judge.accept_fall(self.world.lost[0])
            self.replace(found[3])
        elif "run etcdutl recover without --expect" in error:
            self.judge.given_up.add("backup")
            self.start_recovered(self.recover_files(self.world.survivors[0], "etcdutl recover --data-dir=DIR --yes"))
        else:
            return False
        return True

    def merge(self, error):
        """Copies the keys that the comparison lists to one of two clusters, and ends the other."""
        save_recovered, save_former, compare, keep_recovered, keep_former = re.findall("«([^»]*)»", error)
        stage, sides = self.stage, [[one for one in self.world.survivors if one.runs], self.world.lost]
        kept, ended = reversed(sides) if self.scenario.takes_other_way else sides
        *_, listed = (self.must(self.etcdctl(line)) for line in (save_recovered, save_former, compare))
        self.saves = [save_recovered, save_former]
        for key in re.findall(r"drill/\S+", listed):
            for pair in need(until(lambda key=key: stage.ask(ended[0], "get", key)), f"read {key}").get("kvs", []):
                need(stage.ask(kept[0], "put", key, base64.b64decode(pair["value"]), seconds=30), f"copy {key}")
        for one in ended:
            self.stop(one)
        self.line = keep_recovered
        if self.scenario.takes_other_way:
            self.judge.accept_fall(kept[0])
            self.line = keep_former
            for one in ended:
                one.wipe(with_log="any wal-dir" in error)

    def report(self, error, text):
        """Returns whether the reports have anything new."""
        if found := re.search(r"For ([^:]*): if the member has its data[^«]*«([^»]*)»", error):
            names, line = found[1], found[2]
        elif "--survivor" in error and "«" not in error:
            # The wording of 26d14d98.
            names, line = str(self.world.survivors), "etcdutl recover --data-dir=DIR < /dev/null"
        else:
            return False
        before = self.line
        for one in self.named(names) or self.stage.machines:
            # The operator takes the disks of lost members for gone, as long as those members do not run.
            if one.network == "hub" and (one.runs or one in self.world.survivors):
                command = self.paste(one, line)
                command.succeeds()
                self.line += "".join(f" {flag}" for flag in re.findall("«(--survivor[^»]*)»", command.text)
                                     if flag not in self.line)
            if "has no data, stop it" in text and not one.segments:
                self.stop(one)
        return self.line != before

    def restore(self, lines, moves_log):
        for one in self.stage.machines:
            self.stop(one)
            one.wipe(with_log=moves_log)
        for name, line in lines:
            self.must(self.paste(self.stage[name], line))
            self.stage[name].connect("hub")
            self.start(self.stage[name])
        until(self.stage.is_whole)

    def bring_back(self, error):
        for name, line in re.findall(r"If (m-\d) is recovered, take that back[^«]*«([^»]*)»", error):
            self.must(self.paste(self.stage[name], f"{line} --yes"))
        if found := re.search(r"Start ((?:m-\d(?:, | and )?)+)(\.|and nothing is lost)", error):
            for one in self.named(found[1]):
                self.start(one)
            for one in self.named(found[1]):
                self.stage.awaits(one, 30)
        elif found := re.search(r"(?:has lost its data|Replace it): «([^»]*)»", error):
            return self.replace(found[1])
        return None

    def replace(self, line):
        """As the manual says for several members that are down: removes all but one, and adds them last."""
        while found := re.search(REMOVE, text := self.finish(line)):
            until(lambda: self.etcdctl(found[2]).succeeds(), 30)
            self.removed.append(self.stage[found[1]])
        while self.removed and not text:
            one = self.removed.pop()
            text = self.finish(f"etcdctl member add {one} --peer-urls={one.peer_url} --learner --promote")
        return text

    def finish(self, line):
        """Repeats a command after an interruption."""
        while (text := self.follow(line)) == "":
            pass
        return text or ""
