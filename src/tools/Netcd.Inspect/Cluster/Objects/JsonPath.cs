using System.Globalization;
using System.Text.RegularExpressions;

namespace Netcd.Inspect.Cluster.Objects;

/// <summary>
/// Evaluates the JSON paths of printer columns, such as <c>.spec.replicas</c>, <c>.items[0].name</c>,
/// <c>.metadata.labels.a\.b</c> or <c>.status.conditions[?(@.type=="Ready")].status</c>.
/// </summary>
internal static partial class JsonPath
{
    private const int StepsMax = 100;

    /// <summary>
    /// Returns the first node that matches a path. It is missing if nothing matches or the path is not supported.
    /// </summary>
    public static ObjectPart Find(ObjectPart root, string path)
    {
        IEnumerable<ObjectPart> found = [root];
        var position = 0;
        for (var steps = 0; position < path.Length; steps++)
        {
            var step = Step().Match(path, position);
            if (!step.Success || steps == StepsMax)
            {
                return default;
            }

            found = Follow(found, step.Groups);
            position = step.Index + step.Length;
        }

        return found.FirstOrDefault();
    }

    private static IEnumerable<ObjectPart> Follow(IEnumerable<ObjectPart> from, GroupCollection step)
    {
        if (step["name"].Success)
        {
            var name = Escape().Replace(step["name"].Value, "${escaped}");
            return from.Select(part => part[name]).Where(part => part.Exists);
        }

        if (step["all"].Success)
        {
            return from.SelectMany(part => part.Items.Concat(part.Members.Select(member => member.Value)));
        }

        if (step["index"].Success)
        {
            return int.TryParse(step["index"].Value, CultureInfo.InvariantCulture, out var index)
                ? from.Select(part => Element(part, index)).Where(part => part.Exists)
                : [];
        }

        var (filter, expected) = (step["filter"].Value, step["expected"].Value);
        var isEqual = step["compare"].Value == "==";
        return from.SelectMany(part => part.Items).Where(item => Find(item, filter).Text == expected == isEqual);
    }

    // A negative index counts from the end.
    private static ObjectPart Element(ObjectPart array, int index) =>
        array.Items.ElementAtOrDefault(index < 0 ? index + array.Count : index);

    [GeneratedRegex(
        """
        \G(?: \.?\[\s*(?: (?<all>\*)
                        | (?<index>-?\d+)
                        | '(?<name>[^']+)'
                        | "(?<name>[^"]+)"
                        | \?\(\s*@(?<filter>[^=!<>\s]*)\s*(?<compare>==|!=)\s*["']?(?<expected>[^"')]*)["']?\s*\)
                        )\s*\]
            | \.(?<all>\*)
            | \.(?<name>(?:\\.|[^.\[\]\\*])+)
            | \.$ )
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Step();

    [GeneratedRegex(@"\\(?<escaped>.)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Escape();
}
