"""Drills by name, for advice that seeds seldom or never reach. Each has a text that its transcript must contain.

Where a refusal offers two ways, the operator of a seed takes the first, which keeps most. Some of these take the other.
"""
USUAL = {"job": "recover", "layout": "init", "server": "netcd", "size": 3, "auth": False, "wal_dir": False, "first": 0,
         "world": "wiped", "mistake": "none", "behind": 0, "extra": "none"}

SPLIT = {"world": "partition", "moment": "started"}
CORRUPT = {"size": 5, "extra": "corrupt-ahead"}
FORCED = {"size": 5, "behind": 1, "mistake": "forgotten-flag"}
CLOSE = {"behind": 1, "wal_dir": True, "extra": "close-backup"}
OTHER = {"takes_other_way": True}

CASES = {
    "split-keep-recovered": (SPLIT, "two clusters accept writes"),
    "split-keep-former": (SPLIT | OTHER | {"wal_dir": True}, "two clusters accept writes"),
    "corrupt-keep-sound": (CORRUPT, "To keep the sound data"),
    "corrupt-keep-later": (CORRUPT | OTHER, "may get damaged values"),
    "wrong-member-redo": (FORCED, "but the chosen member is"),
    "wrong-member-keep": (FORCED | OTHER, "but the chosen member is"),
    "founded-anew-keep": ({"layout": "kubeadm", "world": "supervised"} | OTHER, "found an empty cluster"),
    "continuous-backup": ({"behind": 1, "extra": "continuous-backup"}, "--timeline="),
    "close-backup-restore": (CLOSE, "no member survives"),
    "close-backup-give-up": (CLOSE | OTHER, "without --expect"),
    "other-laptop": ({"world": "down", "mistake": "interruption", "interrupted_at": "recovered", "extra": "new-laptop"},
                     "is no longer a member"),
    "chart-corrupt": (CORRUPT | {"layout": "chart", "mistake": "wrong-machine"}, "a CORRUPT alarm names it"),
    "chart-full-volume": ({"layout": "chart", "extra": "full-volume"}, "a copy of the member needs"),
}
