"""What a seed decides. The timing of real processes is left to chance."""
import random

from rare_cases import CASES, USUAL


class Scenario:
    def __init__(self, seed):
        seed, _, self.installer = seed.partition("@")
        pick = random.Random(0 if seed in CASES else int(seed)).choice
        self.layout = pick(["init", "init", "init", "kubeadm", "kubeadm", "http-port", "chart"])
        if self.installer:
            self.layout = "kubeadm"
        is_chart = self.layout == "chart"
        self.job = pick(["recover"] * 5 + ["replace"] + ["certs"] * (self.layout == "init"))
        self.server = "netcd" if is_chart else pick(["netcd", "netcd", "go"])
        self.size = pick([3, 3, 5])
        self.auth = pick([False, False, True])
        self.wal_dir = pick([False, False, True]) and not is_chart
        self.first = pick(range(self.size))

        # wiped: the disks are gone. supervised: and their members are restarted. off: and the machines are silent.
        # one-returns, all-return: they come back with their disks. partition: they go on out of reach, until it heals.
        # down, in a rare case only: they keep their disks, and stay stopped.
        worlds = ["supervised", "off", "all-return"] + ["wiped", "supervised"] * (not is_chart)
        self.world = pick(worlds + ["one-returns", "partition"] * (self.job == "recover" and not is_chart))
        self.moment = pick(["planned", "stopped", "recovered", "started"])
        self.mistake = pick(["none", "wrong-machine", "twice", "interruption", "forgotten-flag"])
        self.interrupted_at = pick(["planned", "stopped", "copying", "recovered", "added", "joined"])

        # How many survivors have missed the last writes, and what else is special about them.
        self.behind = pick(range(self.size // 2 + 1))
        extras = ["none", "stopped", "local-files"] + ["corrupt"] * (self.size == 5)
        self.extra = pick(extras + ["backup"] * (self.world in ("wiped", "supervised", "off")))
        if is_chart or self.job != "recover":
            self.extra = "none"

        self.takes_other_way, self.must_print, self.flags = False, "", ()
        if seed in CASES:
            settings, self.must_print = CASES[seed]
            vars(self).update(USUAL | settings)

    @staticmethod
    def usual(**settings):
        scenario = Scenario("0")
        vars(scenario).update(USUAL | settings)
        return scenario

    def __str__(self):
        comes_back = self.world in ("one-returns", "all-return", "partition") and self.job == "recover"
        words = [self.job, f"installed by {self.installer}" if self.installer else self.layout, self.server,
                 str(self.size), self.auth and "auth", self.wal_dir and "wal-dir",
                 self.world + f"@{self.moment}" * comes_back,
                 self.mistake + f"@{self.interrupted_at}" * (self.mistake == "interruption"),
                 self.job == "recover" and self.behind and f"{self.behind}-behind", self.extra]
        return " ".join(word for word in words if word and word != "none")
