using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Helm;

/// <summary>A revision of one of Helm's releases, in the secret or config map that holds it.</summary>
public sealed record HelmRecord(string Name, long Revision, RegistryObject Item, KindTable Kinds)
{
    private const string NameStart = "sh.helm.release.v1.";

    /// <summary>
    /// Returns records in the order of namespace, name and revision. An empty namespace, no name and revision 0 mean
    /// all. The name of a record is that of its release and its revision, so encrypted records are found too.
    /// </summary>
    public static async Task<List<HelmRecord>> FindAsync(
        ClusterRegistry registry, string space, string? name, long wanted, CancellationToken cancellation)
    {
        List<HelmRecord> records = [];
        foreach (var word in new[] { "secrets", "configmaps" })
        {
            var resource = (await registry.FindAsync(word, cancellation))[0];
            await foreach (var item in registry.ReadStoredAsync(resource, space, cancellation))
            {
                var end = item.Name.LastIndexOf(".v", StringComparison.Ordinal);
                if (item.Name.StartsWith(NameStart, StringComparison.Ordinal) && end > NameStart.Length
                    && new ObjectPart(item.Name[(end + 2)..]).Number is > 0 and var revision
                    && (wanted == 0 || revision == wanted)
                    && (name is null || name == item.Name[NameStart.Length..end]))
                {
                    records.Add(new HelmRecord(item.Name[NameStart.Length..end], revision, item, registry.Kinds));
                }
            }
        }

        return
        [
            .. records.OrderBy(one => one.Item.Namespace, StringComparer.Ordinal)
                .ThenBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.Revision),
        ];
    }

    /// <summary>Returns the release; null, with the reason, if it cannot be read.</summary>
    public JsonObject? Read(out string problem)
    {
        var item = Item.Decode(Kinds);
        problem = $"cannot read {VisibleText.Of(item.Stored.Key.Span)}: "
            + (item.Content is null ? item.ProblemText : "Helm's record in it is damaged, or larger than 64 MiB");
        return HelmRelease.Read(item.Part);
    }
}
