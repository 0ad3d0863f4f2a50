using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.State.Machine.Membership;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// A request of the version 2 API as etcd up to 3.5 writes it to the log (etcdserverpb.Request): a member publishes its
/// attributes, the leader sets the cluster version, or a client reads or writes version 2 keys. Source: etcd's
/// server/etcdserver/apply_v2.go.
/// </summary>
/// <param name="Id">Matches the applied entry with its proposer.</param>
/// <param name="Method">PUT, POST, DELETE, QGET or SYNC.</param>
/// <param name="Path">The key, below a directory for its owner: /0 for the cluster's keys, /1 for users' keys.</param>
/// <param name="Value">The value's bytes, which may be anything that a client wrote.</param>
public readonly record struct V2Request(ulong Id, string Method, string Path, ReadOnlyMemory<byte> Value)
{
    private const string VersionPath = "/0/version";
    private const string MembersPath = "/0/members/";
    private const string AttributesName = "/attributes";
    private const int IdDigitsMax = 16;

    private const int IdField = 1;
    private const int MethodField = 2;
    private const int PathField = 3;
    private const int ValueField = 4;

    // The message uses proto2, so Go writes these fields, too, although members leave all of them empty: dir,
    // prevValue, prevIndex, expiration, wait, since, recursive, sorted, quorum, time and stream.
    private static ReadOnlySpan<byte> EmptyFields =>
    [
        0x28, 0, 0x32, 0, 0x38, 0, 0x48, 0, 0x50, 0, 0x58, 0, 0x60, 0, 0x68, 0, 0x70, 0, 0x78, 0, 0x80, 0x01, 0,
    ];

    internal string Text => Encoding.UTF8.GetString(Value.Span);

    public bool SetsVersion => Method == "PUT" && Path == VersionPath;

    /// <summary>
    /// Whether this may leave a user's key in the version 2 store. Reads and deletions do not, and hidden keys do not
    /// count. The directories of the version 2 users and roles (/2/users) count only if they are not empty.
    /// </summary>
    internal bool WritesUserKey
    {
        get
        {
            if (Method is not ("PUT" or "POST"))
            {
                return false;
            }

            var names = Path.Split('/', StringSplitOptions.RemoveEmptyEntries);
            var depth = names.Length > 0 && names[0] == V2Tree.Permissions ? 3 : 2;
            return names.Length >= depth && names[0] != V2Tree.Cluster
                && !names.Take(depth).Any(V2Tree.IsHidden);
        }
    }

    /// <summary>Returns the request with which a member publishes its name and client URLs.</summary>
    internal static V2Request OfAttributes(ulong id, ClusterMember member) => new(
        id, "PUT", $"{MembersPath}{member.Id}{AttributesName}", Encoding.UTF8.GetBytes(MemberJson.Attributes(member)));

    /// <summary>Returns the request with which a leader sets the cluster version.</summary>
    internal static V2Request OfVersion(ulong id, string version) =>
        new(id, "PUT", VersionPath, Encoding.UTF8.GetBytes(version));

    /// <summary>Reads a request. Like Go, it accepts texts that are not UTF-8; they belong to users' keys.</summary>
    /// <exception cref="ProtoException">The message is malformed.</exception>
    public static V2Request Parse(ReadOnlySpan<byte> message)
    {
        var request = new V2Request(0, string.Empty, string.Empty, ReadOnlyMemory<byte>.Empty);
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case IdField:
                    request = request with { Id = reader.ReadUInt64(wireType) };
                    break;
                case MethodField:
                    request = request with { Method = Encoding.UTF8.GetString(reader.ReadBytes(wireType)) };
                    break;
                case PathField:
                    request = request with { Path = Encoding.UTF8.GetString(reader.ReadBytes(wireType)) };
                    break;
                case ValueField:
                    request = request with { Value = reader.ReadBytes(wireType).ToArray() };
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return request;
    }

    /// <summary>Encodes the entry as Go does.</summary>
    internal byte[] Encode()
    {
        var method = Encoding.UTF8.GetBytes(Method);
        var path = Encoding.UTF8.GetBytes(Path);
        var bytes = new byte[
            ProtoSize.Tag(IdField) + ProtoSize.Varint(Id) + ProtoSize.Delimited(MethodField, method.Length)
            + ProtoSize.Delimited(PathField, path.Length) + ProtoSize.Delimited(ValueField, Value.Length)
            + EmptyFields.Length];
        var writer = new ProtoWriter(bytes);
        writer.RequiredUInt64(IdField, Id);
        writer.Delimited(MethodField, method);
        writer.Delimited(PathField, path);
        writer.Delimited(ValueField, Value.Span);
        writer.Raw(EmptyFields);
        Invariant.Check(writer.Position == bytes.Length);
        return bytes;
    }

    /// <summary>Whether this publishes the attributes of a member, and the id of that member.</summary>
    public bool IsOfAttributes(out MemberId id)
    {
        var digits = IdDigits();
        id = MemberId.None;
        if (Method != "PUT" || digits.Length > IdDigitsMax
            || !ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out var number))
        {
            return false;
        }

        id = new MemberId(number);
        return true;
    }

    /// <summary>Returns the member whose attributes this publishes; only these attributes are set.</summary>
    internal bool TryReadAttributes(out ClusterMember member)
    {
        member = new ClusterMember(MemberId.None, string.Empty, [], [], IsLearner: false);
        if (!IsOfAttributes(out var id))
        {
            return false;
        }

        member = MemberJson.Read(Value, $"version 2 request on {Path}", out _) with { Id = id };
        return true;
    }

    private ReadOnlySpan<char> IdDigits() =>
        Path.Length > MembersPath.Length + AttributesName.Length
        && Path.StartsWith(MembersPath, StringComparison.Ordinal)
        && Path.EndsWith(AttributesName, StringComparison.Ordinal)
            ? Path.AsSpan()[MembersPath.Length..^AttributesName.Length]
            : [];
}
