using System.Text;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// Encodes the requests that change the data about the cluster (membershippb.ClusterVersionSetRequest,
/// ClusterMemberAttrSetRequest, DowngradeInfoSetRequest).
/// </summary>
public static class MembershipRequests
{
    /// <summary>Returns the form that a cluster needs.</summary>
    /// <param name="clusterVersion">Empty until it is determined; 3.0 until all members have answered.</param>
    /// <param name="hasEtcd34">Whether a member is known to run etcd 3.4, or is to do so again.</param>
    public static EntryForm FormFor(string clusterVersion, bool hasEtcd34)
    {
        var version = Release.TryParse(clusterVersion, out var known) ? known : Release.Lowest;
        return !(version < Release.FirstWithoutV2) ? EntryForm.Plain
            : hasEtcd34 || version > Release.Lowest ? EntryForm.WithV2
            : EntryForm.Guarded;
    }

    /// <summary>Returns the log entry with which a member publishes its name and client URLs.</summary>
    public static byte[] Publication(ulong id, ClusterMember member, EntryForm form) =>
    [
        .. ForEtcd34(form, V2Request.OfAttributes(id, member)),
        .. InternalRequestEncoder.Encode(
            InternalRequestKind.ClusterMemberAttributesSet, EncodeAttributes(member), id, [], 0),
    ];

    /// <summary>Returns the log entry that sets the cluster version.</summary>
    public static byte[] VersionChange(ulong id, string version, EntryForm form) =>
    [
        .. ForEtcd34(form, V2Request.OfVersion(id, version)),
        .. InternalRequestEncoder.Encode(InternalRequestKind.ClusterVersionSet, EncodeVersion(version), id, [], 0),
    ];

    internal static byte[] EncodeVersion(string version)
    {
        var text = Encoding.UTF8.GetBytes(version);
        var bytes = new byte[ProtoSize.Bytes(1, text.Length)];
        var writer = new ProtoWriter(bytes);
        writer.Bytes(1, text);
        return bytes;
    }

    internal static string DecodeVersion(ReadOnlySpan<byte> message)
    {
        var version = string.Empty;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == 1)
            {
                version = ReadText(ref reader, wireType);
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return version;
    }

    public static byte[] EncodeAttributes(ClusterMember member)
    {
        var (id, name, clientUrls) = (member.Id, member.Name, member.ClientUrls);
        var nameBytes = Encoding.UTF8.GetBytes(name);
        var urls = clientUrls.Select(Encoding.UTF8.GetBytes).ToArray();
        var inner = ProtoSize.Bytes(1, nameBytes.Length) + urls.Sum(url => ProtoSize.Delimited(2, url.Length));
        var bytes = new byte[ProtoSize.UInt64(1, id.Value) + ProtoSize.Delimited(2, inner)];
        var writer = new ProtoWriter(bytes);
        writer.UInt64(1, id.Value);
        writer.DelimitedHeader(2, inner);
        writer.Bytes(1, nameBytes);
        foreach (var url in urls)
        {
            writer.Delimited(2, url);
        }

        return bytes;
    }

    internal static (MemberId Id, string Name, IReadOnlyList<string> ClientUrls) DecodeAttributes(
        ReadOnlySpan<byte> message)
    {
        var id = MemberId.None;
        var name = string.Empty;
        var urls = new List<string>();
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    id = new MemberId(reader.ReadUInt64(wireType));
                    break;
                case 2:
                    ReadAttributes(reader.ReadBytes(wireType), ref name, urls);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return (id, name, urls);
    }

    /// <summary>Returns the target of the downgrade that a request starts; empty if it ends one.</summary>
    internal static string DecodeDowngrade(ReadOnlySpan<byte> message)
    {
        var isEnabled = false;
        var version = string.Empty;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    isEnabled = reader.ReadBool(wireType);
                    break;
                case 2:
                    version = ReadText(ref reader, wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return isEnabled ? version : string.Empty;
    }

    // Both fields have lower numbers than the header, so the entry is in the order in which Go writes.
    private static byte[] ForEtcd34(EntryForm form, in V2Request request)
    {
        if (form == EntryForm.Plain)
        {
            return [];
        }

        var (kind, message) = form == EntryForm.WithV2
            ? (InternalRequestKind.V2, request.Encode())
            : (InternalRequestKind.LeaseCheckpoint, []);
        var bytes = new byte[ProtoSize.Delimited((int)kind, message.Length)];
        new ProtoWriter(bytes).Delimited((int)kind, message);
        return bytes;
    }

    private static void ReadAttributes(ReadOnlySpan<byte> message, ref string name, List<string> urls)
    {
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    name = ReadText(ref reader, wireType);
                    break;
                case 2:
                    urls.Add(ReadText(ref reader, wireType));
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }
    }

    // Go does not check texts here, so a member may publish a name that is not UTF-8.
    private static string ReadText(ref ProtoReader reader, WireType wireType) =>
        Encoding.UTF8.GetString(reader.ReadBytes(wireType));
}

/// <summary>
/// The ways to write a request about members or versions. etcd 3.4 ends on a version 3 request of that kind, and etcd
/// 3.7 on a version 2 request. An entry may hold several requests, though, and each release carries out the first that
/// it knows.
/// </summary>
public enum EntryForm
{
    /// <summary>The version 3 request, for a cluster that cannot have members of 3.4.</summary>
    Plain,

    /// <summary>Beside it, an empty checkpoint of leases. A member of 3.4 carries that out, without effect.</summary>
    Guarded,

    /// <summary>Beside it, the version 2 request, for a cluster that is known to need it. 3.7 skips that.</summary>
    WithV2,
}
