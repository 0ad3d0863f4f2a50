using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Proto.Election;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;
using Netcd.Raft.Messages;

namespace Netcd.Fuzzing.Targets;

/// <summary>Messages from which the targets make their seeds.</summary>
internal static class SeedMessages
{
    /// <summary>The request types of etcd's services.</summary>
    public static readonly MessageDescriptor[] Requests =
    [
        .. new[] { RpcReflection.Descriptor, LockReflection.Descriptor, ElectionReflection.Descriptor }
            .SelectMany(file => file.Services).SelectMany(service => service.Methods)
            .Select(method => method.InputType).Distinct(),
    ];

    public static Entry[] Entries =>
    [
        new(new Term(1), new LogIndex(1), EntryType.Normal, default),
        new(new Term(1), new LogIndex(2), EntryType.ConfChange, "change"u8.ToArray()),
        new(new Term(2), new LogIndex(3), EntryType.Normal, "put"u8.ToArray()),
    ];

    public static Snapshot Snapshot => new(
        new SnapshotMetadata(new LogIndex(2), new Term(1), new ConfState
        {
            Voters = [new(1), new(300)], Learners = [new(4)], VotersOutgoing = [new(1)], LearnersNext = [new(5)],
        }),
        "{}"u8.ToArray());

    public static Message[] RaftMessages =>
    [
        new() { Type = MessageType.App, From = new(1), To = new(2), Term = new(2), Entries = Entries },
        new()
        {
            Type = MessageType.App, From = new(1), To = new(2), Term = new(2), LogTerm = new(2), Index = new(3),
            Entries = new[] { Entries[2] with { Index = new(4) } }, Commit = new(3),
        },
        new() { Type = MessageType.Heartbeat, From = new(1), To = new(2), Context = "read"u8.ToArray() },
        new() { Type = MessageType.Snap, From = new(1), To = new(2), Snapshot = Snapshot, Reject = true },
    ];

    /// <summary>Returns a message in which most fields are set.</summary>
    public static IMessage Filled(MessageDescriptor type, Prng prng, int depth = 4)
    {
        var message = type.Parser.ParseFrom([]);
        foreach (var field in type.Fields.InDeclarationOrder())
        {
            if (prng.Percent(field.ContainingOneof is null ? 80 : 40) && ValueOf(field, prng, depth) is { } value)
            {
                Set(message, field, value);
            }
        }

        return message;
    }

    public static void Set(IMessage message, FieldDescriptor field, object value)
    {
        if (field.IsRepeated)
        {
            ((IList)field.Accessor.GetValue(message)).Add(value);
        }
        else
        {
            field.Accessor.SetValue(message, value);
        }
    }

    private static object? ValueOf(FieldDescriptor field, Prng prng, int depth) => field.FieldType switch
    {
        FieldType.Bool => true,
        FieldType.Int32 => prng.Next(300),
        FieldType.UInt32 => (uint)prng.Next(300),
        FieldType.Int64 => prng.Next(300) - 20L,
        FieldType.UInt64 => (ulong)prng.Next(300),
        FieldType.String => "é\n",
        FieldType.Bytes => ByteString.CopyFromUtf8("key"),
        FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, prng.Next(field.EnumType.Values.Count)),
        _ => depth > 0 ? Filled(field.MessageType, prng, depth - 1) : null,
    };
}
