using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Setup;
using Netcd.Setup.Plans;

namespace Netcd.Utl.Commands.Setup;

/// <summary><c>init</c>: writes the certificates and configuration of a new cluster.</summary>
internal static class InitCommand
{
    private const string Description = """
        Writes a folder for each member, with its own keys, etcd.yaml and a systemd unit, and the folder admin, whose
        file env configures etcdctl. Members and clients use mutual TLS, with separate CAs. The files work for netcd and
        for etcd. It overwrites nothing, and prints how to start the members. "etcdutl certs" continues from the folder.

        Members on loopback addresses, such as a=127.0.0.1,b=127.0.0.2,c=127.0.0.3, run in the folder itself.
        """;

    internal static Command Create()
    {
        var command = new Command(
            "init --members {name=host,...} --out {folder} [options]", "Prepares a new cluster with mutual TLS")
        {
            IsAddition = true,
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = invocation => SetupWork.RunAsync(() => Run(invocation)),
        };
        var flags = command.Flags;
        flags.List("members", [], "Each member with its address or DNS name, as NAME=HOST").IsRequired = true;
        flags.String("out", "", "The folder to write").IsRequired = true;
        flags.Int("client-port", ClusterPlan.UsualClientPort, "The port for clients");
        flags.Int("peer-port", ClusterPlan.UsualPeerPort, "The port for other members");
        flags.List("extra-hosts", [], "Further hosts: load balancers, and other addresses that members connect from");
        flags.String("config-root", "", "Where a member's folder is copied to on its machine (default /etc/etcd)");
        flags.String("data-root", "", "Where a member's data directory is on its machine (default /var/lib/etcd)");
        SetupWork.AddValidity(command);
        return command;
    }

    private static void Run(Invocation invocation)
    {
        var root = SetupWork.Folder(invocation, "out");
        var usual = ClusterInit.UsualPlan([.. Items("members").Select(MemberHost.Parse)], root);
        var plan = usual with
        {
            ClientPort = Port("client-port"),
            PeerPort = Port("peer-port"),
            ExtraHosts = [.. Items("extra-hosts").Select(HostName.Parse)],
            ConfigRoot = Place("config-root") ?? usual.ConfigRoot,
            DataRoot = Place("data-root") ?? usual.DataRoot,
        };
        ClusterInit.Run(RealDisk.Instance, root, plan, TimeProvider.System.GetUtcNow(), SetupWork.Validity(invocation));
        Print(invocation.Console, plan, root);

        IEnumerable<string> Items(string flag) =>
            invocation.List(flag).Where(static item => !string.IsNullOrWhiteSpace(item));

        int Port(string flag) => int.CreateSaturating(invocation.Number(flag));

        string? Place(string flag) => invocation.Changed(flag)
            ? Path.TrimEndingDirectorySeparator(invocation.Text(flag))
            : null;
    }

    private static void Print(ProgramConsole console, ClusterPlan plan, string root)
    {
        var count = plan.Members.Count;
        var commands = new StartCommands(plan, root);
        console.WriteLine($"Wrote a cluster of {count} member{(count == 1 ? "" : "s")} to {root}.");
        console.WriteLine("Keep this folder secret, and keep a copy: it has all keys, and renewals need it.");
        if (count % 2 == 0)
        {
            console.WriteErrorLine($"Warning: {count} members survive no more failures than {count - 1} would.");
        }

        if (plan.Members.Select(static one => one.Host.Address?.AddressFamily).Distinct().Count(one => one > 0) > 1)
        {
            console.WriteErrorLine(
                "Warning: the members mix IPv4 and IPv6. Each is refused if it connects from an address that is "
                + "neither its host nor in --extra-hosts.");
        }

        console.Instruct(
            commands.IsInPlace ? "Start the members:" : "Copy each member's folder to its machine, and start it:",
            plan.Members.SelectMany(commands.CopyAndStart));
        console.Instruct("Then check the cluster:", SetupWork.ReadSettings(root), "etcdctl doctor");
        if (!commands.IsInPlace)
        {
            console.Instruct(
                "When it works, fetch the members' start marks, so that machines which you install again from this "
                + "folder cannot found an empty cluster:",
                plan.Members.Select(commands.FetchMarks));
        }
    }
}
