using Netcd.CommandLine.Help;
using Netcd.Commands;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Session;

namespace Netcd.Ctl;

/// <summary>The groups and examples of the commands that netcd adds. None changes a cluster without asking.</summary>
internal static class CtlHelp
{
    private const string Note = """
        This is netcd's etcdctl. It adds the output format -w yaml, and the commands below.
        "etcdctl COMMAND --help" describes each of them, with examples.
        """;

    public static OwnHelp Create()
    {
        var shared = new SharedHelp("etcdctl", from: "");
        return new OwnHelp(
            Note,
            new HelpGroup("Diagnose and repair",
            [
                ("doctor", "Check all members of the cluster", "etcdctl doctor"),
                ("doctor", "Also check the age of a backup", "etcdctl doctor --backup=backups"),
                ("clients", "Find the clients that write most", "etcdctl clients --cluster --sort=writes"),
                ("reclaim", "See the plan for a full database, and confirm it", "etcdctl reclaim"),
                ("reclaim", "See the plan that removes old values from all files", "etcdctl reclaim --erase"),
                ("member replace", "See the plan that replaces the failed member m3, and confirm it",
                    "etcdctl member replace m3"),
                ("recover", "See the plan after m2 and m3 are lost for good, and confirm it",
                    "etcdctl recover --gone=m2,m3"),
            ]),
            new HelpGroup("Back up and restore",
            [
                ("backup run", "Bring a backup up to date, and exit", "etcdctl backup run --to=backups --once"),
                ("backup run", "Record every change until Ctrl-C, and keep 30 days of history",
                    "etcdctl backup run --to=backups --keep=30d"),
                ("backup list", "See the moments that can be restored", "etcdctl backup list --from=backups"),
                ("backup verify", "Prove that a backup restores", "etcdctl backup verify --from=backups --restore"),
                ("undelete", "See which deleted keys can come back; --yes writes them",
                    "etcdctl undelete --prefix /app/"),
                ("undelete", "See which can come back from a backup, if the cluster has compacted its history",
                    "etcdctl undelete --prefix /app/ --from=backups"),
                ("revert", "See how a key would get its value of revision 270 back, and confirm it",
                    "etcdctl revert /app/config --rev=270"),
                ("revert", "See how the keys under a prefix differ from a backup, and confirm their revert",
                    "etcdctl revert --prefix /app/ --from=backups"),
            ]),
            shared.Keys(("edit", "Change a value in $EDITOR", "etcdctl edit /app/config")),
            shared.Objects(
                ("k8s restore", "See what a namespace lacks compared with a backup; --yes writes it",
                    "etcdctl k8s restore -n logging --from=backups")))
        {
            Options = [NodeFlag.Help, TargetCheck.Help],
        };
    }
}
