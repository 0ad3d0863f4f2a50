using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>
/// Keeps <c>managedFields</c> true. With server-side apply, only the manager of a field can remove it again.
/// </summary>
internal static class FieldManagers
{
    private const string Entries = "managedFields";
    private const string Fields = "fieldsV1";

    /// <summary>As in an update, a text without managers leaves them as they are.</summary>
    public static void KeepIfMissing(ObjectPart wanted, ObjectPart present)
    {
        if (!wanted["metadata"][Entries].Exists && present["metadata"][Entries].Node is { } entries)
        {
            wanted["metadata"].Set(Entries, entries.DeepClone());
        }
    }

    /// <summary>Gives the fields that an undo keeps to their present managers. Others have those of then.</summary>
    public static void Keep(ObjectPart wanted, ObjectPart present, List<OwnedField> kept)
    {
        List<ObjectPart> entries = [.. wanted["metadata"][Entries].Items.Select(Copy)];
        foreach (var field in kept)
        {
            entries.ForEach(entry => PathsOf(field, entry).ForEach(path => Remove(entry, path)));
            foreach (var entry in present["metadata"][Entries].Items)
            {
                foreach (var path in PathsOf(field, entry))
                {
                    var own = entries.Find(one => IdOf(one) == IdOf(entry));
                    if (!own.Exists)
                    {
                        entries.Add(own = Copy(entry));
                        own.Remove(Fields);
                    }

                    own.SetAt(path, At(entry, path).Node?.DeepClone());
                }
            }
        }

        if (kept.Count > 0)
        {
            wanted["metadata"].Set(Entries, new JsonArray([.. entries.Select(static one => one.Node)]));
            wanted["metadata"].RemoveItems(Entries, static entry => !entry[Fields].Exists);
        }
    }

    private static ObjectPart Copy(ObjectPart entry) => new(entry.Node?.DeepClone());

    private static (string, string, string) IdOf(ObjectPart entry) =>
        (entry["manager"].Text, entry["operation"].Text, entry["subresource"].Text);

    private static ObjectPart At(ObjectPart entry, string[] path) =>
        path.Aggregate(entry, static (part, name) => part[name]);

    // Where an entry lists the field, or its owned items.
    private static List<string[]> PathsOf(OwnedField field, ObjectPart entry)
    {
        string[] path = [Fields, .. field.Path.Split('.').Select(static name => $"f:{name}")];
        return !field.IsMap ? At(entry, path).Exists ? [path] : [] :
        [
            .. At(entry, path).Members.Where(one => one.Key is ['f', ':', .. var name] && field.Owns(name))
                .Select(one => (string[])[.. path, one.Key]),
        ];
    }

    // An empty parent would mean that the manager owns that parent.
    private static void Remove(ObjectPart part, ReadOnlySpan<string> path)
    {
        if (path.Length > 1)
        {
            Remove(part[path[0]], path[1..]);
        }

        if (path.Length == 1 || part[path[0]].Count == 0)
        {
            part.Remove(path[0]);
        }
    }
}
