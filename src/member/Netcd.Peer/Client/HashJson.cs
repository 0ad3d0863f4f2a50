using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine;
using Netcd.Store.Mvcc;

namespace Netcd.Peer.Client;

/// <summary>HashKVRequest and HashKVResponse in the form of Go's encoding/json, which omits zeros.</summary>
internal static class HashJson
{
    public static byte[] Request(long revision) => Encoding.ASCII.GetBytes(
        revision == 0 ? "{}" : string.Create(CultureInfo.InvariantCulture, $"{{\"revision\":{revision}}}"));

    /// <summary>A request for the hash of a compaction only. etcd ignores the second field.</summary>
    public static byte[] StoredRequest(long revision) => Encoding.ASCII.GetBytes(
        string.Create(CultureInfo.InvariantCulture, $"{{\"revision\":{revision},\"netcd_stored\":1}}"));

    /// <summary>Returns the requested revision; null if the text is not a valid request.</summary>
    public static (long Revision, bool IsStored)? TryReadRequest(byte[] text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return document.RootElement is { ValueKind: JsonValueKind.Object } root
                ? (Number(root, "revision"), Number(root, "netcd_stored") != 0)
                : null;
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    public static byte[] Write(PeerHash hash)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes))
        {
            json.WriteStartObject();
            json.WriteStartObject("header");
            Write(json, "revision", hash.CurrentRevision);
            json.WriteEndObject();
            Write(json, "hash", hash.Hash.Hash);
            Write(json, "compact_revision", hash.Hash.CompactRevision);
            Write(json, "hash_revision", hash.Hash.Revision);
            json.WriteEndObject();
        }

        return bytes.ToArray();
    }

    /// <summary>Returns null if the text is not a valid answer.</summary>
    public static PeerHash? TryRead(byte[] text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            var root = document.RootElement;
            var header = root.TryGetProperty("header", out var found) ? found : default;
            var hasHeader = header.ValueKind == JsonValueKind.Object;
            var member = hasHeader && header.TryGetProperty("member_id", out var id) ? id.GetUInt64() : 0;
            return new PeerHash(
                Refusal.None,
                new MemberId(member),
                new KeyValueHash(
                    (uint)Number(root, "hash"), Number(root, "compact_revision"), Number(root, "hash_revision")),
                hasHeader ? Number(header, "revision") : 0);
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    private static long Number(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) ? value.GetInt64() : 0;

    private static void Write(Utf8JsonWriter json, string name, long value)
    {
        if (value != 0)
        {
            json.WriteNumber(name, value);
        }
    }
}
