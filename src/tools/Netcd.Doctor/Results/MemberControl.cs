namespace Netcd.Doctor.Results;

/// <summary>
/// The shell commands that stop a member, start it and read its log, on machines with one layout. Rules write those of
/// the unit <c>etcd</c>, and <see cref="Fit(Remedy)"/> translates them.
/// </summary>
/// <param name="Layout">Its name, such as kubeadm.</param>
/// <param name="Stop">Returns when the member has stopped. It can be repeated, and be one link of a chain.</param>
/// <param name="Start">Starts a stopped member, or one that has failed.</param>
/// <param name="Log">Prints the log. <c>-n</c> and a number of lines may follow.</param>
/// <param name="Status">Tells whether the member should run.</param>
public sealed record MemberControl(string Layout, string Stop, string Start, string Log, string Status)
{
    internal const string OtherLogs = " With kubeadm, crictl logs shows them.";

    private const string Placeholder = "--data-dir=DIR";

    private static readonly MemberControl Usual = OfUnit("", "etcd");

    /// <summary>The flags that name a member's files; null if they differ from member to member.</summary>
    public string? DataFlags { get; init; }

    /// <summary>Whether the operator has used sudo, and so pastes commands into a shell that is not root's.</summary>
    public bool NeedsSudo { get; init; }

    /// <summary>The steps for advice that only says to stop or start a member.</summary>
    public IReadOnlyList<Remedy> Legend =>
    [
        new($"Under {Layout}, this stops a member on its machine:", Pasted(Stop)),
        new("This starts it:", Pasted(Start)),
        new("This shows its log:", Pasted(LastLines)),
    ];

    public string LastLines => $"{Log} -n 50";

    /// <summary>A member waits for a quorum before it tells systemd that it has started.</summary>
    public static MemberControl OfUnit(string layout, string unit) => new(
        layout, $"systemctl stop {unit}", $"systemctl restart --no-block {unit}", $"journalctl -u {unit}",
        $"systemctl status {unit}");

    /// <summary>Whether advice says to stop or start something.</summary>
    public static bool IsMentioned(string text) => text.Split(' ', ',', '.', '\n')
        .Any(static word => word.ToLowerInvariant() is "stop" or "start" or "restart");

    public Remedy Fit(Remedy usual) => new(
        usual.Text.Replace(OtherLogs, "", StringComparison.Ordinal), usual.Command is { } line ? Fit(line) : null);

    public string Fit(string command)
    {
        var rest = command.StartsWith(Usual.Log, StringComparison.Ordinal) ? command[Usual.Log.Length..] : null;
        var words = command.Split(' ')
            .Select(word => word is Placeholder or $"{Placeholder}ECTORY" ? DataFlags ?? word : word);
        return Pasted(
            command == Usual.Start ? Start
            : command == Usual.Status ? Status
            : rest is null ? string.Join(' ', words)
            : rest.StartsWith(" -n ", StringComparison.Ordinal) ? Log + rest
            : $"{Log} -n 1000000{rest}");
    }

    /// <summary>Returns a command as it works in the operator's shell. kubectl needs the user's own settings.</summary>
    public string Pasted(string command) =>
        !NeedsSudo || command.StartsWith("kubectl ", StringComparison.Ordinal) ? command
        : command.AsSpan().ContainsAny("*;&|>") || command.Split(' ')[0].Contains('=', StringComparison.Ordinal)
            ? $"sudo sh -c {CommandText.Quote(command)}"
            : $"sudo {command}";
}
