using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Proto.EtcdServer;
using Netcd.Wal;

namespace Netcd.Conformance.Wire;

/// <summary>Compares the entries that two members have proposed for the same requests.</summary>
internal static class LoggedRequests
{
    private const int HeaderField = 100;
    private const int TxnField = 6;

    // These contain a random token or salt.
    private static readonly int[] RandomKinds = [1012, 1100, 1103];

    /// <summary>
    /// Asserts that each request which netcd has proposed has the bytes that Go has proposed, or the usual encoding
    /// without unknown fields. Returns how many of the first kind there are that are not of the second.
    /// </summary>
    public static int AssertAlike(string dataDirectory, ulong netcd)
    {
        var log = WriteAheadLog.Read(RealDisk.Instance, Path.Combine(dataDirectory, "member", "wal"), WalSnapshot.Start);
        var requests = log.Entries.Where(entry => entry.Type == EntryType.Normal).Select(entry => Split(entry.Data.Span))
            .Where(request => request.Kind is >= 3 and < 1300 && !RandomKinds.Contains(request.Kind))
            .ToLookup(request => (ushort)(request.Id >> 48) == (ushort)netcd, request => (request.Kind, request.Bytes));
        var ofGo = requests[false].ToHashSet();
        var odd = requests[true].Where(request => !IsUsual(request.Kind, request.Bytes))
            .Where(request => request.Kind != TxnField || !HasNestedRead(request.Bytes))
            .ToList();
        foreach (var (kind, bytes) in odd)
        {
            Assert.True(ofGo.Contains((kind, bytes)), $"only netcd has logged {kind}: {Convert.ToHexStringLower(bytes.Span)}");
        }

        return odd.Count;
    }

    private static (ulong Id, int Kind, ByteString Bytes) Split(ReadOnlySpan<byte> entry)
    {
        var (id, kind, bytes) = (0UL, 0, ByteString.Empty);
        var reader = new ProtoReader(entry);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (wireType != WireType.Bytes)
            {
                reader.Skip(wireType);
            }
            else if (field == HeaderField)
            {
                id = RequestHeader.Parser.ParseFrom(reader.ReadBytes(wireType)).ID;
            }
            else
            {
                (kind, bytes) = (field, ByteString.CopyFrom(reader.ReadBytes(wireType)));
            }
        }

        // Requests of version 2 have no header.
        return (id, id == 0 ? 0 : kind, bytes);
    }

    private static bool IsUsual(int kind, ByteString bytes)
    {
        try
        {
            var parser = InternalRaftRequest.Descriptor.FindFieldByNumber(kind).MessageType.Parser;
            return parser.WithDiscardUnknownFields(true).ParseFrom(bytes).ToByteString() == bytes;
        }
        catch (InvalidProtocolBufferException)
        {
            // Only Go accepts some unknown fields.
            return false;
        }
    }

    // netcd nests the reads at a revision, and marks them with an empty operation at their end.
    private static bool HasNestedRead(ByteString txn)
    {
        var reader = new ProtoReader(txn.Span);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field > 3)
            {
                reader.Skip(wireType);
            }
            else if (reader.ReadBytes(wireType) is [0x22, .., 0x1A, 0x00])
            {
                return true;
            }
        }

        return false;
    }
}
