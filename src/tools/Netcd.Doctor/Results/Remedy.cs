using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Results;

/// <param name="Text">What to do, as a sentence.</param>
/// <param name="Command">A line for a shell, with all names quoted; null if no command does it.</param>
public sealed record Remedy(string Text, string? Command = null)
{
    /// <summary>The members that the sentence says to stop or start.</summary>
    public IReadOnlyList<MemberStep> Steps { get; private init; } = [];

    /// <summary>Writes the command for a layout; null if it is the same for all.</summary>
    internal Func<MemberControl, string>? CommandFor { get; private init; }

    /// <summary>Returns a step that only reads, and whose command depends on the layout.</summary>
    internal static Remedy Reading(string text, Func<MemberControl, string> command) =>
        new(text, command(MemberControl.Usual)) { CommandFor = command };

    public Remedy Stops(string clusterId, params IEnumerable<ListedMember?> members) =>
        this with { Steps = [.. Steps, .. members.Select(one => new MemberStep(IsStart: false, clusterId, one))] };

    public Remedy Starts(string clusterId, params IEnumerable<ListedMember?> members) =>
        this with { Steps = [.. Steps, .. members.Select(one => new MemberStep(IsStart: true, clusterId, one))] };

    public Remedy StopsOwn() => Stops("", [null]);

    public Remedy StartsOwn() => Starts("", [null]);
}
