using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Survivors;

/// <summary>The remedies that several rules of a recovery print. The drills run their commands.</summary>
/// <param name="Again">The command that the operator has run, with its flags.</param>
/// <param name="Commands">Writes other commands of etcdctl.</param>
public sealed record RecoveryAdvice(string Again, CommandText Commands)
{
    private const string OwnDirectories = "with its data directory, and with its --wal-dir if it has one";

    public static string Flag(string name, IEnumerable<MemberFate> members) =>
        $" --{name}={CommandText.Quote(string.Join(',', members.Select(static one => one.Word)))}";

    public static Remedy OnMachine(MemberFate member, string flags) =>
        new($"On the machine of {member}, run this {OwnDirectories}:", $"etcdutl recover --data-dir=DIR {flags}");

    public static Remedy Report(IEnumerable<object> members) => new(
        $"For {Phrases.List(members)}: if the member has its data, run this on its machine {OwnDirectories}. It "
        + "changes nothing. Then repeat your command with each --survivor that it prints:",
        "etcdutl recover --data-dir=DIR --report");

    /// <summary>Returns how a stopped member takes its old place again.</summary>
    public IEnumerable<Remedy> Start(IReadOnlyList<MemberFate> members, string outcome) =>
    [
        .. members.Where(static one => one.Stored?.IsRecovered == true).Select(static one => new Remedy(
            $"If {one} is recovered, take that back first. Run this on its machine {OwnDirectories}:",
            $"etcdutl recover --data-dir=DIR --undo{CommandText.Expect(one.Stored!.ClusterId, one.Listed.Id)}")),
        Starts(new Remedy($"Start {Phrases.List(members)}{outcome}."), members),
    ];

    /// <summary>Returns how all voters start anew from the backup that these flags of <c>etcdutl</c> name.</summary>
    public static IEnumerable<Remedy> Restore(string condition, Census census, string source) =>
        Restore(condition, census.Members.Select(static one => one.Listed), census.ClusterId, source);

    /// <inheritdoc cref="Restore(string, Census, string)"/>
    public static IEnumerable<Remedy> Restore(
        string condition, IEnumerable<ListedMember> members, string clusterId, string source)
    {
        var voters = members.Where(static one => one is { IsLearner: false, Name.Length: > 0 }).ToList();
        var cluster = string.Join(
            ',', voters.SelectMany(static one => one.PeerUrls.Select(url => $"{one.Name}={url}")));
        return
        [
            new Remedy(
                $"{condition}, stop all members, and move their data directories and any wal-dir aside. Then restore "
                + "each, and start it with its usual settings.").Stops(clusterId, members),
            .. voters.Select(one => new Remedy(
                $"On the machine of {one.Name}, {OwnDirectories}:",
                $"etcdutl restore --data-dir=DIR {source} --name={CommandText.Quote(one.Name)} "
                + $"--initial-cluster={CommandText.Quote(cluster)} "
                + $"--initial-cluster-token={CommandText.Quote($"after-{clusterId}")} "
                + $"--initial-advertise-peer-urls={CommandText.Quote(string.Join(',', one.PeerUrls))}")),
        ];
    }

    public Remedy Stops(Remedy step, params IEnumerable<MemberFate> members) =>
        step.Stops(Commands.ClusterId, members.Select(static one => one.Listed));

    public Remedy Starts(Remedy step, params IEnumerable<MemberFate> members) =>
        step.Starts(Commands.ClusterId, members.Select(static one => one.Listed));

    public Remedy Repeat(string text, string flag, IEnumerable<MemberFate> members) =>
        new(text, Again + Flag(flag, members));

    public Remedy Replace(string text, MemberFate member) =>
        new(text, Commands.Etcdctl($"member replace {member.Listed.Id}"));

    /// <param name="recovered">Where the recovered cluster answers.</param>
    /// <param name="former">Where the former members answer.</param>
    /// <param name="id">Of a member of the recovered cluster, so that a later incident gets other file names.</param>
    public Objection ToTwoClusters(IReadOnlyList<string> recovered, IReadOnlyList<string> former, string id)
    {
        var (recoveredFile, formerFile) = ($"split-{id}-recovered.db", $"split-{id}-former.db");
        return new(
            $"two clusters accept writes: the recovered one at {Phrases.List(recovered)}, and the former members at "
            + Phrases.List(former),
            new Remedy(
                "Stop the clients. Restart no member, and delete nothing. Save the recovered cluster:",
                Commands.SaveSnapshot(recoveredFile, recovered[0])),
            new Remedy("Save the former members:", Commands.SaveSnapshot(formerFile, former[0])),
            new Remedy(
                "List the keys that differ, and copy those that you need to the cluster that you keep:",
                $"etcdutl diff --from={recoveredFile} --to={formerFile} --keys-only"),
            new Remedy("To keep the recovered cluster: stop all former members, and run:", Again),
            new Remedy(
                "To keep the former members, all clients need a restart, because the revision falls. Stop all members "
                + "of the recovered cluster, move their data directories and any wal-dir aside, and run:",
                Commands.Etcdctl("recover", string.Join(',', former))));
    }

    /// <summary>Returns the objection to members of which nobody knows whether they run; null without any.</summary>
    public Objection? ToUnknown(Census census) =>
        census.Members.Where(static one => one.IsUnknown).ToList() is [_, ..] unknown
            ? new Objection(
                $"the state of {Phrases.List(unknown)} is unknown ("
                + string.Join("; ", unknown.Select(static one => $"{one}: {one.Doubt}"))
                + "). A member that is only cut off may have newer writes, and may still accept more",
                new Remedy("If the network is at fault, mend it, and repeat your command."),
                Repeat(
                    $"If you have made sure that {Phrases.Subject(unknown, "stays", "stay")} switched off, and you "
                    + "give up the writes that no other member has:",
                    "gone",
                    unknown))
            : null;
}
