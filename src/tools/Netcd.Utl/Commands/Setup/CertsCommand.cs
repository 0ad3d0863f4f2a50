using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Setup;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;

namespace Netcd.Utl.Commands.Setup;

/// <summary><c>certs</c>: continues from the folder of <c>init</c>. It changes only files in that folder.</summary>
internal static class CertsCommand
{
    private const string Replace = "replace";
    private const string Joined = "joined";
    private const string NoCommonName = "no-common-name";

    internal static Command Create()
    {
        var command = new Command("certs <subcommand>", "Renews and issues the certificates of a cluster from init")
        {
            IsAddition = true,
        };
        command.PersistentFlags.String(
            SetupWork.Dir, "", $"The folder that init wrote (default ${ClusterFolder.Variable}, or the current one)");
        command.PersistentFlags.Bool(Consent.Flag, false, "Carry out the plan of rotate-ca without asking");
        var addMember = Leaf("add-member <name=host>", "Writes the folder of a member that will join", AddMember);
        addMember.Flags.String(Replace, "", "The name of the member that it replaces, which may be its own");
        addMember.Flags.Bool(Joined, false, "The member is in the cluster already, and only this folder lacks it");
        var addClient = Leaf("add-client <user>", "Makes a certificate for a client; its name is the user", AddClient);
        addClient.Flags.Bool(
            NoCommonName,
            false,
            "For clients of the JSON API, such as Patroni, which log in with a password: with auth on, that API "
            + "refuses certificates with a common name");
        return command.Add(
            Leaf("renew [member or client...]", "Makes new keys and certificates, by default for all", Renew),
            addClient,
            addMember,
            Leaf("remove-member <name>", "Stops making certificates for a member that has left", RemoveMember),
            RotateCaCommand.Create());
    }

    private static Command Leaf(string use, string summary, Action<Invocation, ClusterFolder> run)
    {
        var command = new Command(use, summary)
        {
            Description = "It changes only files in the folder of \"etcdutl init\", and prints what to do next.",
            Run = invocation => SetupWork.RunAsync(() =>
            {
                if (use.EndsWith('>') && invocation.Arguments.Count != 1)
                {
                    throw new ExitException(ExitCodes.BadArguments, $"give one argument: etcdutl certs {use}");
                }

                using var folder = SetupWork.Open(invocation);
                run(invocation, folder);
            }),
        };
        SetupWork.AddOtherValidity(command);
        return command;
    }

    private static void Renew(Invocation invocation, ClusterFolder folder)
    {
        var (members, clients) = folder.Renew(invocation.Arguments);
        var names = members.Select(static one => one.Name).Concat(clients.Select(static one => one.Path));
        invocation.Console.Say(
            $"Renewed the certificates of {string.Join(", ", names)}. {Validity(folder)}");
        foreach (var former in folder.Plan.FormerMembers.Where(one => invocation.Arguments.Count == 0
            && !names.Contains(one.Name) && Directory.Exists(Path.Join(folder.Root, one.Name))))
        {
            invocation.Console.Say(
                $"Not renewed: {former}, which was replaced or removed here. If it is still in the cluster, take it "
                + $"back with add-member --{Joined}. Otherwise you may delete its folder.");
        }

        SetupWork.PrintCopies(invocation.Console, folder, members, clients, "Members need no restart.");
    }

    private static void AddClient(Invocation invocation, ClusterFolder folder)
    {
        var client = folder.AddClient(invocation.Arguments[0], hasCommonName: !invocation.Bool(NoCommonName));
        var path = Path.Join(folder.Root, client.Path);
        invocation.Console.Say(
            $"Wrote a certificate {(client.HasCommonName ? "for the user" : "without a common name for")} "
            + $"{client.User}. {Validity(folder)}");
        PrintInherited(invocation.Console, folder);
        invocation.Console.Instruct(
            "Give the client its certificate, which is also its key file, and the CA:",
            $"{path}/{FolderNames.ClientPair}",
            $"{path}/{FolderNames.ClientTrust}");
        invocation.Console.Instruct(
            "Until auth is enabled, every client has all rights. To use this one with etcdctl:",
            $". {ShellText.Quote($"{path}/{FolderNames.Environment}")}");
        invocation.Console.Instruct(client.HasCommonName
            ? $"With auth on, the JSON API refuses this certificate. Its clients need one made with --{NoCommonName}."
            : "With auth on, this client must log in with a user and a password. Give etcdctl --user.");
    }

    private static void AddMember(Invocation invocation, ClusterFolder folder)
    {
        var member = MemberHost.Parse(invocation.Arguments[0]);
        var replaced = invocation.Changed(Replace) ? invocation.Text(Replace) : null;
        folder.AddMember(member, replaced, invocation.Bool(Joined));
        var url = ShellText.Quote(folder.Plan.PeerUrl(member));
        invocation.Console.Say($"Wrote the folder of {member}. {Validity(folder)}");
        PrintInherited(invocation.Console, folder);
        if (invocation.Bool(Joined))
        {
            SetupWork.PrintCopies(
                invocation.Console, folder, [member], [],
                $"First check that {member.Name}/{FolderNames.Configuration} has the settings with which it runs.");
            return;
        }

        invocation.Console.Instruct(
            replaced is null
                ? "Add the member to the cluster. That command says when to start it:"
                : $"Replace {replaced}. That command says when to start the new member:",
            SetupWork.ReadSettings(folder.Root),
            replaced is null
                ? $"etcdctl member add {member.Name} --peer-urls={url} --learner --promote"
                : $"etcdctl member replace {replaced} --name={member.Name} --peer-urls={url}");
    }

    private static void RemoveMember(Invocation invocation, ClusterFolder folder)
    {
        var name = invocation.Arguments[0];
        folder.RemoveMember(name);
        invocation.Console.Say(
            $"{name} gets no more certificates, and you may delete its folder. Its present ones stay valid until they "
            + "expire or you run rotate-ca. If it is still in the cluster, run etcdctl member remove.");
    }

    private static void PrintInherited(ProgramConsole console, ClusterFolder folder)
    {
        // The dashes tell these lines from commands.
        if (folder.Inherited.Carried.Count > 0)
        {
            console.Instruct("Carried over:", folder.Inherited.Carried.Select(static one => $"- {one}"));
        }

        if (folder.Inherited.Open.Count > 0)
        {
            console.Instruct("Check these before you go on:", folder.Inherited.Open.Select(static one => $"- {one}"));
        }
    }

    private static string Validity(ClusterFolder folder) =>
        $"Valid until {folder.ValidUntil:yyyy-MM-dd}"
        + (folder.ValidUntil < TimeProvider.System.GetUtcNow() + folder.Validity - TimeSpan.FromDays(1)
            ? ", when the CA expires: replace it with rotate-ca."
            : ".");
}
