using System.Globalization;
using System.Text;

namespace Netcd.KubernetesSchema;

/// <summary>
/// Merges releases into one table; <c>docs/formats/kubernetes-values.md</c> describes its lines. The releases must be
/// added from the newest to the oldest.
/// </summary>
internal sealed class TableText
{
    private readonly Dictionary<string, TypeHistory> _types = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Group, string Kind), (string Line, int First, int Last)> _resources = [];
    private readonly List<int> _releases = [];

    public string Summary =>
        $"{_releases.Count} releases, {_types.Values.Count(type => type.Newest.Word == "kind")} kinds, "
        + $"{_types.Values.Sum(type => type.FieldCount)} fields, {_resources.Count} resources";

    /// <summary>Returns the last word of a line with the space before it; empty if there are no limits.</summary>
    public static string Span(int? first, int? last) =>
        first is null && last is null
            ? ""
            : $" {(first is null ? "" : $"1.{first}")}-{(last is null ? "" : $"1.{last}")}";

    public void Add(ReleaseKinds release)
    {
        _releases.Add(release.Minor);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var kind in release.Kinds)
        {
            Add(release, kind, kind, seen);
        }

        foreach (var (group, kind, line) in release.Resources())
        {
            _resources[(group, kind)] = _resources.TryGetValue((group, kind), out var later)
                ? later with { First = release.Minor }
                : (line, release.Minor, release.Minor);
        }
    }

    public string Write()
    {
        var text = new StringBuilder(
            $"# Kinds of Kubernetes 1.{_releases[^1]} to 1.{_releases[0]}, written by tools/make-kubernetes-schema.\n"
            + "# docs/formats/kubernetes-values.md explains the lines.\n");
        var resources = _resources
            .OrderBy(one => one.Key.Group, StringComparer.Ordinal)
            .ThenBy(one => one.Key.Kind, StringComparer.Ordinal);
        foreach (var (line, first, last) in resources.Select(one => one.Value))
        {
            var span = Span(first > _releases[^1] ? first : null, last < _releases[0] ? last : null);
            text.Append(line).Append(span).Append('\n');
        }

        var packages = _types.Values
            .GroupBy(type => type.Newest.Package, StringComparer.Ordinal)
            .OrderBy(package => package.Key, StringComparer.Ordinal);
        foreach (var package in packages)
        {
            text.Append(CultureInfo.InvariantCulture, $"package {package.Key} {package.First().Newest.ApiVersion}\n");
            foreach (var type in package.OrderBy(type => type.Newest.Name, StringComparer.Ordinal))
            {
                type.Write(text);
            }
        }

        return text.ToString();
    }

    // Adds the message that the table calls "name", and the release "oldName", with all messages in it.
    private void Add(ReleaseKinds release, string name, string oldName, HashSet<string> seen)
    {
        if (!seen.Add($"{name} {oldName}"))
        {
            return;
        }

        var type = release.Describe(oldName);
        if (!_types.TryGetValue(name, out var history))
        {
            history = _types[name] = new TypeHistory(type, release.Minor);
        }

        history.Reach(release.Minor);
        foreach (var field in type.Fields)
        {
            if (history.Add(field, release.Minor) is { IsMessage: true } merged)
            {
                Add(release, merged.Type, field.Type, seen);
            }
        }
    }
}
