using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Apply;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Releases;

/// <summary>Reads and extends the log of a <see cref="TestMember"/> as other programs do.</summary>
internal static class StoredLog
{
    internal const string Folder = "/data/member/wal";

    /// <summary>The requests that etcd 3.7 parses at its start: all after the last snapshot record.</summary>
    internal static List<Entry> AfterSnapshot(SimDisk disk)
    {
        var copy = disk.Kill();
        var entries = WriteAheadLog.Read(copy, Folder, WriteAheadLog.ValidSnapshots(copy, Folder)[^1]).Entries;
        return [.. entries.Where(entry => entry is { Type: EntryType.Normal, Data.IsEmpty: false })];
    }

    /// <summary>The numbers of an entry's fields, in their order.</summary>
    internal static string Fields(Entry entry)
    {
        List<int> fields = [];
        var reader = new ProtoReader(entry.Data.Span);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            fields.Add(field);
            reader.Skip(wireType);
        }

        return string.Join(' ', fields);
    }

    /// <summary>Whether the entry is a version 2 request by itself, which begins with its id.</summary>
    internal static bool IsV2(Entry entry) => entry is { Type: EntryType.Normal, Data.Span: [0x08, ..] };

    /// <summary>Adds a committed request to the log of a stopped member.</summary>
    internal static void Append(SimDisk disk, byte[] request)
    {
        using var log = WriteAheadLog.Open(disk, Folder, WalSnapshot.Start, out var content);
        var entry = new Entry(content.State.Term, content.Entries[^1].Index.Next, EntryType.Normal, request);
        log.Append(content.State with { Commit = entry.Index }, [entry]);
        log.Sync();
    }

    /// <summary>Publishes a member as etcd 3.5 does, and returns the entry's index.</summary>
    internal static LogIndex PublishAsEtcd35(Cluster.TestCluster cluster, int index)
    {
        var (member, waiter) = (cluster[index].Member, new ReplyWaiter());
        var id = member.NextRequestId();
        member.Propose(id, V2Request.OfAttributes(id, member.Core.Self).Encode(), waiter);
        Assert.Equal(Refusal.None, cluster.Until(waiter).Refusal);
        return member.AppliedIndex;
    }
}
