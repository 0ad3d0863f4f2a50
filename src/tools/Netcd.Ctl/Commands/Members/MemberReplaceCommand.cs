using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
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
        After an interruption, run the same command again. An unfinished replacement of another member comes first.
        """;

    public static Command Create()
    {
        var command = new Command("replace <name or ID> [options]", "Replaces a member without risking the quorum")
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
        var given = invocation.Arguments is [{ Length: > 0 } only]
            ? only
            : throw Arguments.Bad("member ID is not provided. Give the name or the ID of one member");
        return MemberSession.RunAsync(invocation, async session =>
        {
            var roll = await session.Changes.SurveyAsync(invocation.Cancellation);
            var begun = ReadBegun(invocation.Console, roll).ToList();
            var found = Replacement.Find(roll, given, begun);
            var wanted = found with { Successor = Successor(invocation, found.Successor) };
            var old = roll.Find(wanted.OldId);
            var superseded = begun.FindAll(one => one != found && old?.HasUrlsOf(one.Successor) == true);
            foreach (var other in begun.Except([found, .. superseded]).Where(one => one.IsHalfDone(roll)))
            {
                invocation.Console.Say($"The replacement by {other.Successor} is unfinished, so it comes first.");
                await ReplaceAsync(other, []);
                roll = await session.Changes.SurveyAsync(invocation.Cancellation);
            }

            await ReplaceAsync(wanted, superseded);

            async Task ReplaceAsync(Replacement change, List<Replacement> ended)
            {
                var (name, urls, staysLearner) = change.Successor;
                await session.RunAsync(change.Plan(roll, given), () =>
                {
                    FileOf(change).Write([new ListedMember("", name, urls, [], staysLearner)], change.OldName);
                    ended.FindAll(one => roll.Find(one.OldId) is null).ForEach(one => FileOf(one).Delete());
                });
                FileOf(change).Delete();
            }

            UnfinishedChange FileOf(Replacement change) => new(invocation.Console, $"{Prefix(roll)}{change.OldId:x}");
        });
    }

    private static string Prefix(MemberRoll roll) => $"replace-{roll.ClusterId:x}-";

    private static IEnumerable<Replacement> ReadBegun(ProgramConsole console, MemberRoll roll)
    {
        foreach (var file in UnfinishedChange.List(console, Prefix(roll)).Order(StringComparer.Ordinal))
        {
            if (GoNumber.TryParseUInt64(file[Prefix(roll).Length..], 16, out var id, out _)
                && new UnfinishedChange(console, file).Read() is ([var saved], var oldName))
            {
                yield return new Replacement(
                    id, oldName, new NewMember(saved.Name, saved.PeerUrls, saved.IsLearner), IsResumed: true);
            }
        }
    }

    private static NewMember Successor(Invocation invocation, NewMember known)
    {
        var name = invocation.Changed(Name) ? invocation.Text(Name)
            : known.Name.Length > 0 ? known.Name
            : throw Arguments.Bad($"that member has never started, so give its successor a --{Name}");
        var urls = invocation.Changed(PeerUrls) ? invocation.Text(PeerUrls) : string.Join(',', known.PeerUrls);
        return MemberSession.Joiner(name, urls) with { StaysLearner = known.StaysLearner };
    }
}
