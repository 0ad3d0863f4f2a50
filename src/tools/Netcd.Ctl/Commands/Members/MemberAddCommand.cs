using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Ctl.Session;
using Netcd.Live.Membership;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Commands.Members;

/// <summary>Source: etcdctl/ctlv3/command/member_command.go.</summary>
internal static class MemberAddCommand
{
    private const string Promote = "promote";

    public static Command Create()
    {
        var command = new Command("add <memberName> [options]", "Adds a member into the cluster")
        {
            Run = RunAsync,
        };
        command.Flags.String("peer-urls", "", "comma separated peer URLs for the new member.");
        command.Flags.Bool("learner", false, "indicates if the new member is raft learner");
        command.Flags.Bool(Promote, false, "with --learner: wait until the member has caught up, and promote it");
        MemberSession.AddFlags(command);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        var arguments = invocation.Arguments;
        if (arguments.Count < 1)
        {
            throw Arguments.Bad("member name not provided");
        }

        if (arguments.Count > 1)
        {
            var hints = arguments.Where(word => word.StartsWith("http", StringComparison.OrdinalIgnoreCase))
                .Select(word => $", did you mean --peer-urls={word}");
            throw Arguments.Bad("too many arguments" + string.Concat(hints));
        }

        var peerUrls = invocation.Text("peer-urls");
        if (peerUrls.Length == 0)
        {
            throw Arguments.Bad("member peer urls not provided");
        }

        if (invocation.Bool(Promote))
        {
            await (invocation.Bool("learner")
                ? AddAndPromoteAsync(invocation, MemberSession.Joiner(arguments[0], peerUrls))
                : throw Arguments.Bad($"--{Promote} needs --learner"));
            return;
        }

        await CommandSession.RunAsync(invocation, async session =>
        {
            var client = await session.ConnectTimedAsync();
            var answer = await client.Cluster.MemberAddAsync(
                PeerUrlArguments.Read(peerUrls), invocation.Bool("learner"));
            session.Printer.MemberAdd(answer);
            if (session.Printer.IsSimple)
            {
                PrintConfiguration(session.Console, answer, arguments[0], peerUrls);
            }
        });
    }

    private static Task AddAndPromoteAsync(Invocation invocation, NewMember joiner) =>
        MemberSession.RunAsync(invocation, async session =>
        {
            var roll = await session.Changes.SurveyAsync(invocation.Cancellation);
            await session.RunAsync(ChangePlan.Join(roll, joiner));
        });

    // Prints the new member's configuration as variables for a shell.
    private static void PrintConfiguration(
        ProgramConsole console, MemberAddResponse answer, string name, string peerUrls)
    {
        var cluster = answer.Members.SelectMany(member => member.PeerURLs.Select(url =>
            $"{(member.ID == answer.Member.ID ? name : member.Name)}={url}"));
        console.WriteLine();
        console.WriteLine($"ETCD_NAME={GoText.Quote(name)}");
        console.WriteLine($"ETCD_INITIAL_CLUSTER={GoText.Quote(string.Join(',', cluster))}");
        console.WriteLine($"ETCD_INITIAL_ADVERTISE_PEER_URLS={GoText.Quote(peerUrls)}");
        console.WriteLine("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }
}
