using Netcd.Base;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>
/// Wraps a client's request into etcdserverpb.InternalRaftRequest without decoding it: its bytes become one
/// length-delimited field.
/// </summary>
/// <remarks>
/// The fields are in ascending order, as in etcd; the header has field number 100:
/// <code>
/// tag(kind), length, request | A2 06, length, { 08 id, 12 user name, 18 auth revision }      kind below 100
/// A2 06, length, { 08 id, 12 user name, 18 auth revision } | tag(kind), length, request      kind above 100
/// </code>
/// </remarks>
public static class InternalRequestEncoder
{
    internal const int OldestEtcdField = 20_000;

    private const int HeaderField = 100;

    /// <summary>Length of the encoded request in bytes.</summary>
    public static int Size(
        InternalRequestKind kind, int requestLength, ulong id, ReadOnlySpan<byte> userName, ulong authRevision) =>
        ProtoSize.Delimited((int)kind, requestLength)
        + ProtoSize.Delimited(HeaderField, HeaderSize(id, userName, authRevision));

    /// <summary>Encodes a request into a new array, which the caller passes on to the log.</summary>
    /// <param name="kind">The kind of request.</param>
    /// <param name="request">The request, encoded as Go would encode it; copied.</param>
    /// <param name="id">The proposal's id, not 0.</param>
    /// <param name="userName">The caller's name; empty while auth is off.</param>
    /// <param name="authRevision">The auth store's revision at the permission check; 0 while auth is off.</param>
    public static byte[] Encode(
        InternalRequestKind kind, ReadOnlySpan<byte> request, ulong id, ReadOnlySpan<byte> userName, ulong authRevision)
    {
        var encoded = new byte[Size(kind, request.Length, id, userName, authRevision)];
        Write(encoded, kind, request, id, userName, authRevision);
        return encoded;
    }

    /// <summary>Does the same into memory of exactly <see cref="Size"/> bytes.</summary>
    public static void Write(
        Span<byte> encoded,
        InternalRequestKind kind,
        ReadOnlySpan<byte> request,
        ulong id,
        ReadOnlySpan<byte> userName,
        ulong authRevision)
    {
        Invariant.Check(kind != InternalRequestKind.None);
        Invariant.Check(id != 0);
        var writer = new ProtoWriter(encoded);
        if ((int)kind < HeaderField)
        {
            writer.Delimited((int)kind, request);
        }

        writer.DelimitedHeader(HeaderField, HeaderSize(id, userName, authRevision));
        writer.UInt64(1, id);
        writer.Bytes(2, userName);
        writer.UInt64(3, authRevision);
        if ((int)kind > HeaderField)
        {
            writer.Delimited((int)kind, request);
        }

        Invariant.Check(writer.Position == encoded.Length);
    }

    /// <summary>
    /// Encodes an entry that only netcd members understand: the oldest etcd release among the members. etcd skips that
    /// field. For etcd since 3.5, the proposer publishes its attributes again. For etcd 3.4, and for all builds of
    /// netcd, which take the last request in an entry, it is an empty checkpoint of leases.
    /// </summary>
    /// <param name="id">The proposal's id, not 0.</param>
    /// <param name="number">The release as a number, e.g. 3005030 for 3.5.30; 0 if there is none below 3.6.14.</param>
    /// <param name="attributes">The request with the attributes that the proposer has already published.</param>
    public static byte[] EncodeOldestEtcd(ulong id, uint number, ReadOnlySpan<byte> attributes)
    {
        const int Checkpoint = (int)InternalRequestKind.LeaseCheckpoint;
        var request = Encode(InternalRequestKind.ClusterMemberAttributesSet, attributes, id, [], 0);
        var encoded = new byte[
            request.Length + ProtoSize.Delimited(Checkpoint, 0) + ProtoSize.UInt64(OldestEtcdField, number + 1UL)];
        var writer = new ProtoWriter(encoded);
        writer.Raw(request);
        writer.Delimited(Checkpoint, []);
        writer.UInt64(OldestEtcdField, number + 1UL);
        return encoded;
    }

    /// <summary>Returns the client's message inside an encoded request, for kinds below the header's number.</summary>
    public static ReadOnlyMemory<byte> MessageIn(
        ReadOnlyMemory<byte> encoded, InternalRequestKind kind, int requestLength)
    {
        Invariant.Check((int)kind < HeaderField);
        return encoded.Slice(ProtoSize.Delimited((int)kind, requestLength) - requestLength, requestLength);
    }

    private static int HeaderSize(ulong id, ReadOnlySpan<byte> userName, ulong authRevision) =>
        ProtoSize.UInt64(1, id) + ProtoSize.Bytes(2, userName.Length) + ProtoSize.UInt64(3, authRevision);
}
