using System.Globalization;

namespace Netcd.Inspect.Cluster.Objects;

/// <summary>One condition of a label selector.</summary>
internal sealed record LabelRequirement(string Label, SelectorOperator Operator, IReadOnlyList<string> Values)
{
    /// <param name="value">The label's value; null if the object has no such label.</param>
    public bool Matches(string? value) => Operator switch
    {
        SelectorOperator.In => value is not null && Values.Contains(value),
        SelectorOperator.NotIn => value is null || !Values.Contains(value),
        SelectorOperator.Exists => value is not null,
        SelectorOperator.Missing => value is null,
        _ => TryRead(value, out var number) && TryRead(Values[0], out var limit)
            && (Operator == SelectorOperator.Greater ? number > limit : number < limit),
    };

    private static bool TryRead(string? text, out long number) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);
}
