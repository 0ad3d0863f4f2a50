using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// The version 2 store in the data of a .snap file. etcd 3.5 reads its initial membership from it, and 3.6 requires
/// that it can be parsed. It is written in the smallest form that both accept: the tree of <c>/0</c> with members,
/// removed members and the cluster version, and the empty <c>/1</c>.
/// </summary>
public static class V2Tree
{
    internal const string Cluster = "0";
    internal const string Permissions = "2";

    // Users' version 2 keys may be nested as deeply as their longest path, and each directory takes two levels.
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    public static byte[] Write(MembershipView view)
    {
        var text = new StringBuilder("{\"Root\":");
        OpenDirectory(text, "/");
        OpenDirectory(text.Append("\"0\":"), "/0");
        OpenDirectory(text.Append("\"members\":"), "/0/members");
        var first = true;
        foreach (var member in view.Members)
        {
            Separate(text, ref first);
            WriteMember(text, member);
        }

        text.Append("}},");
        OpenDirectory(text.Append("\"removed_members\":"), "/0/removed_members");
        first = true;
        foreach (var id in view.Removed)
        {
            Separate(text, ref first);
            WriteFile(text, id.ToString(), $"/0/removed_members/{id}", string.Empty);
        }

        text.Append("}}");
        if (view.Version.Length > 0)
        {
            WriteFile(text.Append(','), "version", "/0/version", view.Version);
        }

        text.Append("}},");
        OpenDirectory(text.Append("\"1\":"), "/1");
        text.Append("}}}},\"CurrentIndex\":1,\"CurrentVersion\":2}");
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <exception cref="CorruptionException">The text is not a valid tree.</exception>
    public static MembershipView Read(ReadOnlyMemory<byte> json, string place) => Visit(json, place, root =>
    {
        var view = new MembershipView();
        if (!TryChild(root, Cluster, out var cluster))
        {
            return view;
        }

        foreach (var (name, node) in Children(cluster, "members"))
        {
            view.Set(ReadMember(ParseId(name), node, place));
        }

        foreach (var (name, _) in Children(cluster, "removed_members"))
        {
            view.AddRemoved(ParseId(name));
        }

        if (TryChild(cluster, "version", out var version))
        {
            view.Version = version.GetProperty("Value").GetString() ?? string.Empty;
        }

        return view;
    });

    /// <summary>
    /// Whether there are users' version 2 keys, which we would not write again: anything outside of the cluster's own
    /// directory that is not hidden. Source: IsMetaStoreOnly of etcd's server/etcdserver/api/membership/storev2.go.
    /// </summary>
    /// <exception cref="CorruptionException">The text is not a valid tree.</exception>
    public static bool HoldsUserKeys(ReadOnlyMemory<byte> json, string place) => Visit(json, place, static root =>
    {
        foreach (var (name, node) in Visible(root))
        {
            // Deleted users and roles of version 2 leave empty directories behind.
            var holds = name == Permissions
                ? Visible(node).Any(child => Visible(child.Node).Any())
                : name != Cluster && Visible(node).Any();
            if (holds)
            {
                return true;
            }
        }

        return false;
    });

    /// <summary>Whether the version 2 API omits a node with this name when it lists a directory.</summary>
    internal static bool IsHidden(string name) => name.StartsWith('_');

    private static T Visit<T>(ReadOnlyMemory<byte> json, string place, Func<JsonElement, T> read)
    {
        try
        {
            using var document = JsonDocument.Parse(json, AnyDepth);
            return read(document.RootElement.GetProperty("Root"));
        }
        catch (Exception problem) when (problem
            is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            throw new CorruptionException(place, $"not a version 2 store: {problem.Message}", problem);
        }
    }

    private static MemberId ParseId(string hex) => new(ulong.Parse(hex, NumberStyles.AllowHexSpecifier));

    private static ClusterMember ReadMember(MemberId id, JsonElement node, string place)
    {
        var raft = TryChild(node, "raftAttributes", out var raftNode) ? Value(raftNode) : "{}"u8.ToArray();
        var member = MemberJson.Read(raft, place, out _) with { Id = id };
        if (TryChild(node, "attributes", out var attributes))
        {
            var own = MemberJson.Read(Value(attributes), place, out _);
            member = member with { Name = own.Name, ClientUrls = own.ClientUrls };
        }

        return member;
    }

    private static byte[] Value(JsonElement node) =>
        Encoding.UTF8.GetBytes(node.GetProperty("Value").GetString() ?? string.Empty);

    private static bool TryChild(JsonElement node, string name, out JsonElement child)
    {
        child = default;
        return node.GetProperty("Children") is { ValueKind: JsonValueKind.Object } children
            && children.TryGetProperty(name, out child);
    }

    private static IEnumerable<(string Name, JsonElement Node)> Children(JsonElement node, string name) =>
        TryChild(node, name, out var directory) ? Children(directory) : [];

    private static IEnumerable<(string Name, JsonElement Node)> Children(JsonElement node)
    {
        if (node.GetProperty("Children") is { ValueKind: JsonValueKind.Object } children)
        {
            foreach (var child in children.EnumerateObject())
            {
                yield return (child.Name, child.Value);
            }
        }
    }

    private static IEnumerable<(string Name, JsonElement Node)> Visible(JsonElement node) =>
        Children(node).Where(child => !IsHidden(child.Name));

    private static void WriteMember(StringBuilder text, ClusterMember member)
    {
        var path = $"/0/members/{member.Id}";
        OpenDirectory(text.Append('"').Append(member.Id).Append("\":"), path);
        if (member.Name.Length > 0 || member.ClientUrls.Count > 0)
        {
            WriteFile(text, "attributes", path + "/attributes", MemberJson.Attributes(member));
            text.Append(',');
        }

        WriteFile(text, "raftAttributes", path + "/raftAttributes", MemberJson.RaftAttributes(member));
        text.Append("}}");
    }

    // Opens the node and its children; "}}" closes both.
    private static void OpenDirectory(StringBuilder text, string path)
    {
        WriteHead(text, path);
        text.Append("\"Value\":\"\",\"Children\":{");
    }

    private static void WriteFile(StringBuilder text, string name, string path, string value)
    {
        text.Append('"').Append(name).Append("\":");
        WriteHead(text, path);
        text.Append("\"Value\":");
        GoJson.AppendString(text, value);
        text.Append(",\"Children\":null}");
    }

    private static void WriteHead(StringBuilder text, string path) =>
        text.Append("{\"Path\":\"").Append(path)
            .Append("\",\"CreatedIndex\":0,\"ModifiedIndex\":0,\"ExpireTime\":\"0001-01-01T00:00:00Z\",");

    private static void Separate(StringBuilder text, ref bool first)
    {
        if (!first)
        {
            text.Append(',');
        }

        first = false;
    }
}
