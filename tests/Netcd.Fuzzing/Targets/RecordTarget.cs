using Google.Protobuf;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;
using Netcd.Store.Schema;

namespace Netcd.Fuzzing.Targets;

/// <summary>
/// Protobuf that reaches its reader unchecked: Raft's messages, the data of entries, and the records of the store. The
/// first byte selects the reader.
/// </summary>
internal sealed class RecordTarget() : FuzzTarget("record", inputBytesMax: 160)
{
    private enum Reader : byte
    {
        RaftMessage,
        Change,
        JointChange,
        EntryData,
        KeyValue,
        User,
        Role,
    }

    public override IEnumerable<byte[]> Seeds()
    {
        foreach (var message in SeedMessages.RaftMessages)
        {
            yield return [(byte)Reader.RaftMessage, .. MessageCodec.Encode(message, MessageForm.V35)];
        }

        var change = new ConfChange { Id = 7, Type = ConfChangeType.RemoveNode, MemberId = new(2), Context = new byte[2] };
        yield return [(byte)Reader.Change, .. ConfChangeCodec.Encode(change)];
        yield return [(byte)Reader.JointChange, .. ConfChangeCodec.Encode(change.AsV2())];

        var prng = new Prng(1);
        yield return [(byte)Reader.KeyValue, .. SeedMessages.Filled(Proto.Mvcc.KeyValue.Descriptor, prng).ToByteArray()];
        yield return [(byte)Reader.User, .. SeedMessages.Filled(Proto.Auth.User.Descriptor, prng).ToByteArray()];
        yield return [(byte)Reader.Role, .. SeedMessages.Filled(Proto.Auth.Role.Descriptor, prng).ToByteArray()];
        foreach (var field in InternalRaftRequest.Descriptor.Fields.InFieldNumberOrder().Skip(2))
        {
            var request = new InternalRaftRequest { Header = new() { ID = 9, Username = "root", AuthRevision = 2 } };
            SeedMessages.Set(request, field, SeedMessages.Filled(field.MessageType, prng));
            yield return [(byte)Reader.EntryData, .. request.ToByteArray()];
        }
    }

    protected override bool Run(byte[] input)
    {
        var reader = (Reader)(input[0] % ((int)Reader.Role + 1));
        byte[]? written;
        try
        {
            written = Rewrite(reader, input.AsMemory(1));
        }
        catch (ProtoException) when (reader < Reader.KeyValue)
        {
            return false;
        }
        catch (CorruptionException) when (reader >= Reader.KeyValue)
        {
            return false;
        }

        Expect(written is null || written.AsSpan().SequenceEqual(Rewrite(reader, written)));
        return true;
    }

    // Reads a record and writes it again; null if netcd has no writer for what was read.
    private static byte[]? Rewrite(Reader reader, ReadOnlyMemory<byte> record)
    {
        switch (reader)
        {
            case Reader.RaftMessage:
                return MessageCodec.Encode(MessageCodec.Read(record), MessageForm.V36);
            case Reader.Change:
                return ConfChangeCodec.Encode(ConfChangeCodec.Read(record.Span));
            case Reader.JointChange:
                return ConfChangeCodec.Encode(ConfChangeCodec.ReadV2(record.Span));
            case Reader.User:
                return AuthRecord.Encode(AuthRecord.DecodeUser(record.Span));
            case Reader.Role:
                return AuthRecord.Encode(AuthRecord.DecodeRole(record.Span));
            case Reader.KeyValue:
                StoredKeyValue.Parse(record.Span);
                return null;
            default:
                var request = InternalRequestView.Parse(record.Span);
                Read(request.Kind, request.Message);
                return null;
        }
    }

    private static void Read(InternalRequestKind kind, ReadOnlySpan<byte> message)
    {
        switch (kind)
        {
            case InternalRequestKind.Range:
                RangeRequestView.Parse(message);
                break;
            case InternalRequestKind.Put:
                PutRequestView.Parse(message);
                break;
            case InternalRequestKind.DeleteRange:
                DeleteRangeRequestView.Parse(message);
                break;
            case InternalRequestKind.Txn:
                Read(TxnRequestView.Parse(message));
                break;
            case InternalRequestKind.Compaction:
                CompactionRequestView.Parse(message);
                break;
            case InternalRequestKind.LeaseGrant:
                LeaseGrantRequestView.Parse(message);
                break;
            case InternalRequestKind.LeaseRevoke:
                LeaseIdRequest.Parse(message);
                break;
            case InternalRequestKind.Alarm:
                AlarmRequestView.Parse(message);
                break;
            case InternalRequestKind.LeaseCheckpoint:
                foreach (var checkpoint in new RepeatedMessages(message, 1))
                {
                    LeaseCheckpointView.Parse(checkpoint);
                }

                break;
            case >= InternalRequestKind.AuthEnable and <= InternalRequestKind.AuthRoleRevokePermission:
                AuthRequestView.Parse(kind, message);
                break;
        }
    }

    private static void Read(TxnRequestView txn)
    {
        foreach (var compare in txn.Compares)
        {
            CompareView.Parse(compare);
        }

        foreach (var succeeded in (ReadOnlySpan<bool>)[true, false])
        {
            foreach (var item in txn.Branch(succeeded))
            {
                // Both kinds are field numbers, in the same order.
                var operation = RequestOpView.Parse(item);
                if (operation.Kind != RequestOpKind.None)
                {
                    Read(InternalRequestKind.Range + (operation.Kind - RequestOpKind.Range), operation.Message);
                }
            }
        }
    }
}
