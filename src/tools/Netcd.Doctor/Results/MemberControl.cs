using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Results;

/// <summary>Writes the commands that stop a member, start it and read its log, for a recognized layout.</summary>
/// <param name="Layout">Its name, such as kubeadm.</param>
/// <param name="Log">Prints the log. <c>-n</c> and a number of lines may follow.</param>
/// <param name="Status">Tells whether the member should run.</param>
public sealed record MemberControl(string Layout, string Log, string Status)
{
    public const string PeerUrlsFlag = "peer-urls";

    internal const string OtherLogs = " With kubeadm, crictl logs shows them.";

    private const string Placeholder = "--data-dir=DIR";

    /// <summary>The flags that name a member's files; null if they differ from member to member.</summary>
    public string? DataFlags { get; init; }

    /// <summary>Whether the operator has used sudo, and so pastes commands into a shell that is not root's.</summary>
    public bool NeedsSudo { get; init; }

    /// <summary>The member of this machine, and its cluster. Without a log, both IDs are empty.</summary>
    public (string ClusterId, ListedMember Member)? Own { get; init; }

    public string LastLines => $"{Log} -n 50";

    /// <summary>For commands that only read, if the layout is unknown.</summary>
    internal static MemberControl Usual { get; } = OfUnit("", "etcd");

    public static MemberControl OfUnit(string layout, string unit) =>
        new(layout, $"journalctl -u {unit}", $"systemctl status {unit}");

    /// <summary>Returns the flags of <c>etcdutl node</c> that select a member, each after a space.</summary>
    public static string Select(string clusterId, ListedMember member) => CommandText.Expect(clusterId, member.Id)
        + (member.PeerUrls is [] ? "" : $" --{PeerUrlsFlag}={CommandText.Quote(string.Join(',', member.PeerUrls))}");

    /// <summary>Returns the commands of the steps, each with a sentence that names its member.</summary>
    public IReadOnlyList<Remedy> Legend(IEnumerable<MemberStep> steps) =>
        [.. steps.Select(Describe).OfType<Remedy>().DistinctBy(static one => one.Command)];

    /// <summary>Returns the step with the layout's command. It keeps the stops and starts that lack one.</summary>
    public Remedy Fit(Remedy usual)
    {
        var text = usual.Text.Replace(OtherLogs, "", StringComparison.Ordinal);
        if (usual is { Command: null, Steps: [var only] } && Describe(only) is { } step)
        {
            return new Remedy(text, step.Command);
        }

        var words = (usual.CommandFor?.Invoke(this) ?? usual.Command)?.Split(' ')
            .Select(word => word is Placeholder or $"{Placeholder}ECTORY" ? DataFlags ?? word : word);
        return usual with { Text = text, Command = words is null ? null : Pasted(string.Join(' ', words)) };
    }

    /// <summary>Returns the steps with the layout's commands, and then the legend that they need.</summary>
    public IReadOnlyList<Remedy> FitAll(IEnumerable<Remedy> usual)
    {
        var fitted = usual.Select(Fit).ToList();
        return [.. fitted, .. Legend(fitted.SelectMany(static one => one.Steps))];
    }

    /// <summary>Returns a command as it works in the operator's shell. kubectl needs the user's own settings.</summary>
    public string Pasted(string command) =>
        !NeedsSudo || command.StartsWith("kubectl ", StringComparison.Ordinal) ? command
        : command.AsSpan().ContainsAny("*;&|>") || command.Split(' ')[0].Contains('=', StringComparison.Ordinal)
            ? $"sudo sh -c {CommandText.Quote(command)}"
            : $"sudo {command}";

    // Without an ID or a URL, the command would take whichever member its machine has.
    private Remedy? Describe(MemberStep step)
    {
        var verb = step.IsStart ? "start" : "stop";
        return (step.Member is { } named ? (step.ClusterId, named) : Own) is var (cluster, member)
            && Select(cluster, member) is { Length: > 0 } flags
                ? new Remedy(
                    $"Under {Layout}, this {verb}s {(member.Name is "" ? $"member {member.Id}" : member.Name)} on its "
                    + "machine:",
                    Pasted($"etcdutl node {verb}{flags}"))
                : null;
    }
}
