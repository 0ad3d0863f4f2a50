using System.Buffers.Binary;
using Google.Protobuf;

namespace Netcd.Conformance.Cluster.PeerPort;

/// <summary>Builds Raft messages as bytes, valid or not.</summary>
internal static class RaftBytes
{
    public const int App = 3;
    public const int Snap = 7;
    public const int Heartbeat = 8;
    public const int HeartbeatResp = 9;

    private const int VarintType = 0;
    private const int BytesType = 2;

    /// <summary>Returns a raftpb.Message with only type, to, from and term.</summary>
    public static byte[] Message(int type, ulong to, ulong from, ulong term, byte[]? snapshot = null) =>
        Write(output =>
        {
            Number(output, 1, (ulong)type);
            Number(output, 2, to);
            Number(output, 3, from);
            Number(output, 4, term);
            if (snapshot is not null)
            {
                Bytes(output, 9, snapshot);
            }
        });

    /// <summary>Returns the proposal in which a follower forwards the update of a member.</summary>
    public static byte[] UpdateProposal(ulong to, ulong from, ulong member, byte[] context)
    {
        const int Prop = 2, EntryConfChange = 1, ConfChangeUpdateNode = 2;
        var change = Write(output =>
        {
            Number(output, 2, ConfChangeUpdateNode);
            Number(output, 3, member);
            Bytes(output, 4, context);
        });
        var entry = Write(output =>
        {
            Number(output, 1, EntryConfChange);
            Bytes(output, 4, change);
        });
        return [.. Message(Prop, to, from, 0), .. Write(output => Bytes(output, 7, entry))];
    }

    /// <summary>Returns the request in which a peer sends one message.</summary>
    public static HttpRequestMessage Request(string peerUrl, ulong cluster, ulong from, byte[] message) => new(HttpMethod.Post, $"{peerUrl}/raft")
    {
        Content = new ByteArrayContent(message),
        Headers =
        {
            { "X-Server-From", $"{from:x}" }, { "X-Server-Version", "3.5.30" }, { "X-Min-Cluster-Version", "3.0.0" },
            { "X-Etcd-Cluster-ID", $"{cluster:x}" },
        },
    };

    /// <summary>Returns a raftpb.Snapshot at an index, with voters.</summary>
    public static byte[] Snapshot(ulong index, ulong term, byte[] data, params ulong[] voters)
    {
        var confState = Write(output =>
        {
            foreach (var voter in voters)
            {
                Number(output, 1, voter);
            }
        });
        var metadata = Write(output =>
        {
            Bytes(output, 1, confState);
            Number(output, 2, index);
            Number(output, 3, term);
        });
        return Write(output =>
        {
            Bytes(output, 1, data);
            Bytes(output, 2, metadata);
        });
    }

    /// <summary>Returns a length of eight bytes, followed by a body that may have another length.</summary>
    public static byte[] Prefixed(ulong length, params byte[] body)
    {
        var bytes = new byte[sizeof(ulong) + body.Length];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, length);
        body.CopyTo(bytes, sizeof(ulong));
        return bytes;
    }

    public static byte[] Framed(byte[] message) => Prefixed((ulong)message.Length, message);

    private static byte[] Write(Action<CodedOutputStream> write)
    {
        using var stream = new MemoryStream();
        using var output = new CodedOutputStream(stream);
        write(output);
        output.Flush();
        return stream.ToArray();
    }

    private static void Number(CodedOutputStream output, uint field, ulong value)
    {
        output.WriteUInt32((field << 3) | VarintType);
        output.WriteUInt64(value);
    }

    private static void Bytes(CodedOutputStream output, uint field, byte[] value)
    {
        output.WriteUInt32((field << 3) | BytesType);
        output.WriteLength(value.Length);
        foreach (var one in value)
        {
            output.WriteRawTag(one);
        }
    }
}
