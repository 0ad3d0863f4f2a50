using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;

namespace Netcd.State.Machine.Apply;

/// <summary>Searches a log for writes to users' version 2 keys, before a member starts with it.</summary>
public static class V2Writes
{
    // A version 2 request begins with its id. Version 3 requests never use that field.
    private const byte IdTag = 0x08;

    /// <summary>Returns the first such entry, or null.</summary>
    public static (LogIndex Index, string Path)? FindFirst(IReadOnlyList<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Type == EntryType.Normal && !entry.Data.IsEmpty && entry.Data.Span[0] == IdTag
                && WritesUserKey(entry.Data.Span, out var path))
            {
                return (entry.Index, path);
            }
        }

        return null;
    }

    // The applier reports malformed entries.
    private static bool WritesUserKey(ReadOnlySpan<byte> message, out string path)
    {
        path = string.Empty;
        try
        {
            var request = V2Request.Parse(message);
            path = request.Path;
            return request.WritesUserKey;
        }
        catch (ProtoException)
        {
            return false;
        }
    }
}
