using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>A field that the API server or a controller sets, as a whole or in some of its items.</summary>
/// <param name="Path">Names with dots between them.</param>
internal sealed record OwnedField(string Path)
{
    private const int NamesMax = 5;

    /// <summary>The word for one item of a list or a map; null if the field counts as a whole.</summary>
    public string? Item { get; init; }

    /// <summary>Names an item of a list. Those of a map have their keys.</summary>
    public Func<ObjectPart, string>? NameOf { get; init; }

    public Func<string, bool> Owns { get; init; } = static _ => true;

    /// <summary>Whether operators also remove the field by hand, and may want to undo that.</summary>
    public bool MayReturn { get; init; }

    /// <summary>Whether only the record of managers suggests a controller, so that the user may overrule it.</summary>
    public bool IsGuess { get; init; }

    public bool IsMap => Item is not null && NameOf is null;

    public ObjectPart In(ObjectPart content) => Path.Split('.').Aggregate(content, static (part, name) => part[name]);

    /// <summary>Gives an object what the present one has of this field. Returns what that changes, in words.</summary>
    public List<string> Keep(SavedObject wanted, ObjectPart content, ObjectPart present)
    {
        var (own, theirs) = (In(content), In(present));
        if (JsonNode.DeepEquals(own.Node, theirs.Node))
        {
            return [];
        }

        if (Item is null)
        {
            Set(wanted, theirs.Node?.DeepClone());
            return [theirs.Exists ? $"keeps its present {Path}" : $"stays without {Path}"];
        }

        var (added, removed, changed) = Compare(content, present);
        var others = Items(own).Where(one => !Owns(one.Name)).ToList();
        if (Differing(others, [.. Items(theirs).Where(one => !Owns(one.Name))]).Count == 0)
        {
            // The order of the items is no difference.
            Set(wanted, theirs.Node?.DeepClone());
        }
        else if (added.Count + removed.Count + changed.Count > 0)
        {
            var items = others.Concat(Items(theirs).Where(one => Owns(one.Name))).ToList();
            Set(wanted, items.Count == 0 ? null
                : NameOf is null ? new JsonObject(items.Select(one => KeyValuePair.Create(one.Name, one.Copy())))
                : new JsonArray([.. items.Select(static one => one.Copy())]));
        }

        return [.. Words("keeps", [.. added, .. changed]), .. Words("stays without", removed)];
    }

    /// <summary>
    /// Returns the field with what somebody has removed from it since; null if nothing can come back. An object has
    /// only one controller, so owners come back only if it has none.
    /// </summary>
    public JsonNode? WithLost(ObjectPart old, ObjectPart present)
    {
        var (before, now) = (In(old), In(present));
        if (!MayReturn || !now.Exists)
        {
            return MayReturn ? before.Node?.DeepClone() : null;
        }

        var names = before.Items.Concat(now.Items).Where(static one => one.Node is JsonValue)
            .Select(static one => one.Text).Distinct().ToList();
        return names.Count > now.Count ? new JsonArray([.. names.Select(static name => (JsonNode)name)]) : null;
    }

    /// <summary>Says how the field differs.</summary>
    public List<string> Changes(ObjectPart before, ObjectPart after)
    {
        if (Item is null)
        {
            return JsonNode.DeepEquals(In(before).Node, In(after).Node) ? []
                : [$"{(!In(after).Exists ? "removes" : In(before).Exists ? "changes" : "sets")} its {Path}"];
        }

        var (added, removed, changed) = Compare(before, after);
        return [.. Words("removes", removed), .. Words("adds", added), .. Words("changes", changed)];
    }

    public void Set(SavedObject item, JsonNode? value) => new ObjectPart(item.Edit()).SetAt(Path.Split('.'), value);

    private static List<string> Differing(List<Named> first, List<Named> second)
    {
        var (left, right) = (first.ToLookup(static one => one.Name), second.ToLookup(static one => one.Name));
        return
        [
            .. first.Concat(second).Select(static one => one.Name).Distinct().Where(name =>
                left[name].Count() != right[name].Count()
                || !left[name].Zip(right[name], static (one, other) => JsonNode.DeepEquals(one.Node, other.Node))
                    .All(static isSame => isSame)),
        ];
    }

    private (List<string> Added, List<string> Removed, List<string> Changed) Compare(
        ObjectPart before, ObjectPart after)
    {
        List<Named> Owned(ObjectPart content) => [.. Items(In(content)).Where(one => Owns(one.Name))];
        var (old, present) = (Owned(before), Owned(after));
        var names = Differing(old, present);
        List<string> added = [.. names.Except(old.Select(static one => one.Name))];
        List<string> removed = [.. names.Except(present.Select(static one => one.Name))];
        return (added, removed, [.. names.Except(added).Except(removed)]);
    }

    private IEnumerable<Named> Items(ObjectPart part) => NameOf is null
        ? part.Members.Select(static one => new Named(one.Key, one.Value.Node))
        : part.Items.Select(one => new Named(NameOf(one), one.Node));

    private string[] Words(string verb, List<string> names) => names.Count == 0 ? [] :
    [
        VisibleText.Of($"{verb} the {Item}{(names.Count > 1 ? "s" : "")} {string.Join(", ", names.Take(NamesMax))}")
        + (names.Count > NamesMax ? $" and {names.Count - NamesMax} more" : ""),
    ];

    private readonly record struct Named(string Name, JsonNode? Node)
    {
        public JsonNode? Copy() => Node?.DeepClone();
    }
}
