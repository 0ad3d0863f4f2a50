using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Ctl.Session;
using Netcd.Doctor.Observed;
using Netcd.Live.Membership;

namespace Netcd.Ctl.Commands.Members;

/// <summary><c>member replace</c>: removes a member and brings in its successor, in the order that is safe.</summary>
internal static class MemberReplaceCommand
{
    private const string Name = "name";
    private const string PeerUrls = "peer-urls";

    private const string Description = """
        Shows a plan, and carries it out with --yes or your answer. The successor joins as a learner, and is promoted
        when it has caught up. The command says when and how to start it.

        A working member leaves last, if its successor has other peer URLs. Any other member leaves first.
        After an interruption, run the same command again.
        """;

    public static Command Create()
    {
        var command = new Command("replace <memberID> [options]", "Replaces a member without risking the quorum")
        {
            IsAddition = true,
            Description = Description,
            Run = RunAsync,
        };
        command.Flags.String(Name, "", "name of the successor (default: that of the member)");
        command.Flags.String(PeerUrls, "", "comma separated peer URLs of the successor (default: those of the member)");
        MemberSession.AddFlags(command);
        return command;
    }

    private static Task RunAsync(Invocation invocation)
    {
        var id = MemberArgument.Read(invocation);
        return MemberSession.RunAsync(invocation, async session =>
        {
            var roll = await session.Changes.SurveyAsync(invocation.Cancellation);
            var unfinished = new UnfinishedChange(invocation.Console, $"replace-{roll.ClusterId:x}-{id:x}");
            var old = roll.Find(id);
            var resumed = unfinished.Read();
            var known = resumed is ([var saved], _) ? saved
                : old is { Listed: var row } ? new ListedMember("", row.Name, row.PeerURLs, [], row.IsLearner)
                : throw Unknown(roll, invocation.Arguments[0]);
            var joiner = Successor(invocation, known);
            await session.RunAsync(
                old is null
                    ? ChangePlan.Join(roll, joiner)
                    : ChangePlan.Replace(roll, old, joiner, resumed is not null),
                () => unfinished.Write([known with { Name = joiner.Name, PeerUrls = joiner.PeerUrls }]));
            unfinished.Delete();
        });
    }

    private static NewMember Successor(Invocation invocation, ListedMember known)
    {
        var name = invocation.Changed(Name) ? invocation.Text(Name)
            : known.Name.Length > 0 ? known.Name
            : throw Arguments.Bad($"that member has never started, so give its successor a --{Name}");
        var urls = invocation.Changed(PeerUrls) ? invocation.Text(PeerUrls) : string.Join(',', known.PeerUrls);
        return MemberSession.Joiner(name, urls) with { StaysLearner = known.IsLearner };
    }

    private static ExitException Unknown(MemberRoll roll, string given) => new(
        ExitCodes.Error,
        VisibleText.Of(
            $"no member has the ID {given}. The members are {string.Join(", ", roll.Members)}. If it was removed "
            + "already, add its successor with etcdctl member add NAME --peer-urls=URLS --learner --promote"));
}
