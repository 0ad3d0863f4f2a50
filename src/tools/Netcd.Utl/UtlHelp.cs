using Netcd.CommandLine.Help;
using Netcd.Commands;

namespace Netcd.Utl;

/// <summary>The groups and examples of the commands that netcd adds. None changes a member without asking.</summary>
internal static class UtlHelp
{
    private const string Note = "This is netcd's etcdutl. It adds the commands below, which work on files.";
    private const string Data = "/var/lib/etcd";

    public static OwnHelp Create()
    {
        var shared = new SharedHelp("etcdutl", from: " --from=snapshot.db");
        return new OwnHelp(
            Note,
            new HelpGroup("Set up a cluster",
            [
                ("init", "Write the certificates and settings of three members",
                    "etcdutl init --members=m1=10.0.0.1,m2=10.0.0.2,m3=10.0.0.3 --out=cluster"),
                ("certs renew", "Renew all certificates", "etcdutl certs renew --dir=cluster"),
                ("certs add-client", "Make the API server's certificate",
                    "etcdutl certs add-client apiserver --dir=cluster"),
                ("certs add-member", "Prepare a fourth member", "etcdutl certs add-member m4=10.0.0.4 --dir=cluster"),
                ("certs remove-member", "Stop making certificates for m4, after it has left the cluster",
                    "etcdutl certs remove-member m4 --dir=cluster"),
                ("certs rotate-ca", "See the next step, and confirm it", "etcdutl certs rotate-ca --dir=cluster"),
            ]),
            new HelpGroup("Diagnose and repair",
            [
                ("doctor", "Find out why a member does not start", $"etcdutl doctor --data-dir={Data}"),
                ("check db", "Look for damage in a snapshot", "etcdutl check db snapshot.db"),
                ("db dump", "Print the members that a database lists", $"etcdutl db dump {Data} --bucket=members"),
                ("wal dump", "Print the entries that name a key", $"etcdutl wal dump {Data} --contains=/app/config"),
                ("recover", "Print where a survivor's log ends, for etcdctl recover",
                    $"etcdutl recover --data-dir={Data} --report"),
                ("recover", "See the plan that makes it the only member, and confirm it",
                    $"etcdutl recover --data-dir={Data} --gone=m2,m3"),
                ("salvage", "Make a snapshot from the only member's damaged files",
                    $"etcdutl salvage --data-dir={Data} --out=salvaged.db"),
                ("restore", "Write a new data directory from the newest moment; --to-time selects another",
                    "etcdutl restore --from=backups --data-dir=restored"),
            ]),
            new HelpGroup("On a member's machine",
            [
                ("node stop", "See how the member would be stopped", "etcdutl node stop --dry-run"),
                ("node start", "See how it would be started", "etcdutl node start --dry-run"),
                ("node join", "See how m1 would make room for its successor; etcdctl member replace prints the flags",
                    "etcdutl node join --dry-run --expect-cluster=cdf818194e3a8c32 --peer-urls=http://localhost:2380 "
                    + "--new-member=1a2b --name=m1 --initial-cluster=m1=http://localhost:2380"),
                ("node restore", "See how the member would get the result of a restore",
                    "etcdutl node restore --from=restored --dry-run"),
                ("node check", "Fail unless these are a stopped member's files of that cluster",
                    $"etcdutl node check --data-dir={Data} --expect-cluster=cdf818194e3a8c32"),
            ]),
            shared.Keys(("get", "Read a key from a backup", "etcdutl get /app/config --from=backups")),
            shared.Objects());
    }
}
