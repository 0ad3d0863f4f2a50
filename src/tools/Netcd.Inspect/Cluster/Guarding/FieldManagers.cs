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

    /// <summary>Gives a field that an undo keeps to its present managers alone.</summary>
    public static void Keep(ObjectPart wanted, ObjectPart present, OwnedField field)
    {
        foreach (var entry in wanted["metadata"][Entries].Items)
        {
            PathsOf(field, entry).ForEach(path => Remove(entry, path));
        }

        Add(wanted, present, field);
    }

    /// <summary>Adds the present managers of a field to those of then.</summary>
    public static void Add(ObjectPart wanted, ObjectPart present, OwnedField field)
    {
        List<ObjectPart> entries = [.. wanted["metadata"][Entries].Items.Select(Copy)];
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

        wanted["metadata"].Set(Entries, new JsonArray([.. entries.Select(static one => one.Node)]));
        wanted["metadata"].RemoveItems(Entries, static entry => !entry[Fields].Exists);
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
        var part = At(entry, path);
        return !field.IsMap && part.Count == 0 ? part.Exists ? [path] : [] :
        [
            .. part.Members.Where(one => !field.IsMap || (one.Key is ['f', ':', .. var name] && field.Owns(name)))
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
