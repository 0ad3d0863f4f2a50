using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>A version in which the API server serves a custom resource.</summary>
public sealed partial record ServedVersion(string Name, IReadOnlyList<CustomColumn> Columns)
{
    /// <summary>
    /// Returns the versions of a definition in the API server's order: stable before beta before alpha, each with the
    /// highest numbers first, and then other names by the alphabet.
    /// </summary>
    public static IReadOnlyList<ServedVersion> AllOf(ObjectPart spec) =>
    [
        .. spec["versions"].Items.Where(static version => version["served"].IsTrue)
            .Select(version => new ServedVersion(version["name"].Text, ColumnsOf(spec, version)))
            .OrderByDescending(static version => Rank(version.Name))
            .ThenBy(static version => version.Name, StringComparer.Ordinal),
    ];

    public static IReadOnlyList<CustomColumn> ColumnsOf(ObjectPart spec, ObjectPart version)
    {
        const string Member = "additionalPrinterColumns";
        return
        [
            .. (version[Member].Exists ? version : spec)[Member].Items.Select(static column => new CustomColumn(
                column["name"].Text, column["type"].Text, column["jsonPath"].TextOr(column["JSONPath"].Text),
                column["priority"].Number > 0)),
        ];
    }

    private static (int Stage, int Major, int Minor) Rank(string name)
    {
        var match = UsualName().Match(name);
        var stage = match.Groups["stage"].Value switch { "alpha" => 1, "beta" => 2, _ => 3 };
        return match.Success ? (stage, Number("major"), Number("minor")) : default;

        int Number(string group) => int.Parse($"0{match.Groups[group].Value}", CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(
        "^v(?<major>[0-9]{1,9})((?<stage>alpha|beta)(?<minor>[0-9]{1,9}))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex UsualName();
}
