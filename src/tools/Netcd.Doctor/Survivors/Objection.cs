using Netcd.Base;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Survivors;

/// <summary>Why a recovery does not go on, and what the operator can do.</summary>
public sealed record Objection(string Reason, params IReadOnlyList<Remedy> Remedies)
{
    /// <summary>Returns a line for the reason, for each remedy and for each command. Names stay text.</summary>
    public override string ToString() => string.Concat(
        Remedies.Select(static one => $"\n{VisibleText.Of(one.Text)}"
                + (one.Command is { } command ? $"\n  {VisibleText.Of(command)}" : ""))
            .Prepend(VisibleText.Of(Reason)));
}
