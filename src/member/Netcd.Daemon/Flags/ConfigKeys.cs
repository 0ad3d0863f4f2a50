using System.Globalization;
using Netcd.Yaml;

namespace Netcd.Daemon.Flags;

/// <summary>Finds unknown and misspelled keys in the configuration file.</summary>
internal static class ConfigKeys
{
    // With more differences, two keys are not similar.
    private const int EditsMax = 3;

    // No setting makes sense with less than a millisecond.
    private const long MeantNanosecondsMin = 1_000_000;

    // A key that etcd spells differently from its flag.
    private static readonly (string Flag, string Key) Other =
        ("experimental-snapshot-catchup-entries", "experimental-snapshot-catch-up-entries");

    /// <summary>Returns the value under etcd's other spelling of a flag's key.</summary>
    public static YamlNode? FindOther(YamlNode root, FlagDefinition flag) =>
        flag.Name == Other.Flag ? root.Find(Other.Key) : null;

    /// <summary>Adds a warning for each unknown key, with the most similar known key.</summary>
    public static void Check(YamlNode root, List<StartNote> notes)
    {
        string[] known = [.. FlagTable.All.Select(flag => flag.ConfigKey).Where(key => key.Length > 0), Other.Key];
        foreach (var key in Paths(root, ""))
        {
            if (known.Any(one => IsAtOrAbove(key, one)))
            {
                continue;
            }

            var nearest = known.MinBy(one => Distance(key, one)) ?? "";
            var fields = new List<KeyValuePair<string, object?>> { new("key", key) };
            if (Distance(key, nearest) <= EditsMax)
            {
                fields.Add(new("did-you-mean", nearest));
            }

            notes.Add(new StartNote(LogLevel.Warning, "unknown key in the configuration file", fields));
        }
    }

    /// <summary>
    /// Adds a warning for a duration that was probably written in seconds or milliseconds instead of nanoseconds.
    /// </summary>
    public static void CheckDuration(string key, YamlNode node, List<StartNote> notes)
    {
        if (long.TryParse(node.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var nanoseconds)
            && nanoseconds is > 0 and < MeantNanosecondsMin)
        {
            notes.Add(new StartNote(
                LogLevel.Warning,
                "durations in the configuration file are nanoseconds: this one is shorter than a millisecond",
                [new("key", key), new("value", node.Text), new("line", node.Line)]));
        }
    }

    private static bool IsAtOrAbove(string key, string known) =>
        known.Equals(key, StringComparison.OrdinalIgnoreCase)
        || known.StartsWith($"{key}.", StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<string> Paths(YamlNode node, string prefix)
    {
        foreach (var (name, member) in node.Members)
        {
            var path = prefix + name;
            yield return path;
            foreach (var inner in Paths(member, $"{path}."))
            {
                yield return inner;
            }
        }
    }

    // The Levenshtein distance: the number of characters to insert, remove or replace.
    private static int Distance(string left, string right)
    {
        var row = Enumerable.Range(0, right.Length + 1).ToArray();
        for (var i = 1; i <= left.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= right.Length; j++)
            {
                var replaced = diagonal + (char.ToLowerInvariant(left[i - 1]) == right[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j - 1], row[j]) + 1);
            }
        }

        return row[^1];
    }
}
