using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Inspect.Cluster.Objects;

/// <summary>
/// A label selector, as for kubectl's -l: <c>app=web,tier!=db,env in (a,b),zone notin (c),canary,!old,weight>3</c>.
/// </summary>
public sealed partial class LabelSelector
{
    private readonly List<LabelRequirement> _requirements = [];

    public bool IsEmpty => _requirements.Count == 0;

    /// <summary>Parses a selector. Throws <see cref="FormatException"/> with a text for the user.</summary>
    public static LabelSelector Parse(string text)
    {
        var selector = new LabelSelector();
        var position = 0;
        while (position < text.Length)
        {
            var match = Requirement().Match(text, position);
            if (!match.Success)
            {
                throw new FormatException(
                    $"unable to parse requirement: \"{text[position..].Trim()}\" is not a condition on a label");
            }

            selector._requirements.Add(Read(match.Groups));
            position = match.Index + match.Length;
        }

        return selector;
    }

    /// <param name="labels">Returns the value of a label, or null.</param>
    public bool Matches(Func<string, string?> labels) =>
        _requirements.TrueForAll(requirement => requirement.Matches(labels(requirement.Label)));

    public bool Matches(RegistryObject item) =>
        Matches(name => item.Part["metadata"]["labels"][name] is { Exists: true } label ? label.Text : null);

    private static LabelRequirement Read(GroupCollection parts)
    {
        var label = parts["label"].Value;
        if (parts["set"].Success)
        {
            var isIn = parts["set"].Value == "in";
            return new LabelRequirement(
                label,
                isIn ? SelectorOperator.In : SelectorOperator.NotIn,
                parts["values"].Value.Split(',', StringSplitOptions.TrimEntries));
        }

        string[] value = [parts["value"].Value];
        return parts["compare"].Value switch
        {
            "" when parts["not"].Success => new LabelRequirement(label, SelectorOperator.Missing, []),
            "" => new LabelRequirement(label, SelectorOperator.Exists, []),
            "!=" => new LabelRequirement(label, SelectorOperator.NotIn, value),
            ">" => new LabelRequirement(label, SelectorOperator.Greater, value),
            "<" => new LabelRequirement(label, SelectorOperator.Less, value),
            _ => new LabelRequirement(label, SelectorOperator.In, value),
        };
    }

    // Matches one requirement and the comma after it. A comma at the end of the selector is an error, because another
    // requirement must follow it.
    [GeneratedRegex(
        """
        \G\s*
        (?: (?<not>!)\s*(?<label>[\w./-]+)
          | (?<label>[\w./-]+)
            (?: \s+(?<set>in|notin)\s*\((?<values>[^()]*)\)
              | \s*(?<compare>==?|!=|[<>])\s*(?<value>[\w.-]*)
            )?
        )
        \s*(?:,(?!\s*$)|$)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Requirement();
}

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
