using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Apply;

namespace Netcd.Offline.Backups;

/// <summary>
/// Replaces entries that belong to the old cluster with empty ones, and keeps their indexes and terms. Source:
/// translateWAL of etcd 3.5's etcdutl/etcdutl/backup_command.go. Unlike there, a version 2 request stays only if
/// it changes a user's key, because etcd 3.7 panics on any such request.
/// </summary>
internal sealed class EntryTranslation(OfflineTools tools, bool withV3)
{
    // Fields of InternalRaftRequest.
    private const int V2Field = 2;
    private const int HeaderField = 100;
    private const int MemberAttributesField = 1301;

    /// <exception cref="CorruptionException">An entry is neither a version 2 nor a version 3 request.</exception>
    internal Entry[] Translate(IReadOnlyList<Entry> entries)
    {
        var translated = new Entry[entries.Count];
        for (var i = 0; i < translated.Length; i++)
        {
            translated[i] = Ignored(entries[i]) is { } message ? Emptied(entries[i], message) : entries[i];
        }

        return translated;
    }

    private Entry Emptied(in Entry entry, string message)
    {
        tools.Info(message);
        return new Entry(entry.Term, entry.Index, EntryType.Normal, ReadOnlyMemory<byte>.Empty);
    }

    private string? Ignored(in Entry entry)
    {
        if (entry.Type == EntryType.ConfChange)
        {
            return "ignoring EntryConfChange raft entry";
        }

        try
        {
            return IgnoredRequest(entry.Data.Span);
        }
        catch (ProtoException)
        {
            // Old releases store a version 2 request as the whole entry. Neither kind of request can be parsed as the
            // other.
        }

        try
        {
            return IgnoredV2Request(entry.Data.Span);
        }
        catch (ProtoException malformed)
        {
            throw new CorruptionException($"entry {entry.Index}", malformed.Message, malformed);
        }
    }

    private string? IgnoredRequest(ReadOnlySpan<byte> request)
    {
        var hasHeader = false;
        string? ignored = null;
        var reader = new ProtoReader(request);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case V2Field:
                    ignored = IgnoredV2Request(reader.ReadBytes(wireType)) ?? ignored;
                    break;
                case MemberAttributesField:
                    reader.ReadBytes(wireType);
                    ignored ??= "ignoring cluster_member_attr_set";
                    break;
                case HeaderField:
                    reader.ReadBytes(wireType);
                    hasHeader = true;
                    break;
                case 1:
                    reader.ReadUInt64(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return ignored ?? (hasHeader && !withV3 ? "ignoring v3 raft entry" : null);
    }

    private static string? IgnoredV2Request(ReadOnlySpan<byte> message) => V2Request.Parse(message) switch
    {
        var request when request.IsOfAttributes(out _) => "ignoring member attribute update on",
        { SetsVersion: true } or { Method: "QGET" or "SYNC" } => "ignoring v2 raft entry",
        _ => null,
    };
}
