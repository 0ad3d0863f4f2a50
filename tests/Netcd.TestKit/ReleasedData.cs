using System.Text.Json;

namespace Netcd.TestKit;

/// <summary>The contents of a data directory that etcd or a released netcd wrote, from its <c>expected.json</c>.</summary>
/// <param name="Revision">The store's revision.</param>
/// <param name="Hash">HashKV at that revision.</param>
/// <param name="Keys">The live keys in ascending order.</param>
public sealed record ReleasedData(long Revision, uint Hash, IReadOnlyList<ReleasedData.Record> Keys)
{
    /// <summary>The only lease of the directory.</summary>
    public long Lease => Keys.Select(key => key.Lease).Where(lease => lease != 0).Distinct().Single();

    /// <summary>The keys of that lease.</summary>
    public IEnumerable<string> LeasedKeys => Keys.Where(key => key.Lease != 0).Select(key => key.Key);

    /// <summary>Reads the <c>expected.json</c> in a folder.</summary>
    public static ReleasedData Read(string folder)
    {
        using var document = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(folder, "expected.json")));
        var root = document.RootElement;
        return new ReleasedData(
            root.GetProperty("revision").GetInt64(),
            root.GetProperty("hashkv").GetUInt32(),
            [.. root.GetProperty(root.TryGetProperty("kvs", out _) ? "kvs" : "keys").EnumerateArray().Select(RecordOf)]);
    }

    /// <summary>Reads a key in the JSON form of etcdctl.</summary>
    public static Record RecordOf(JsonElement key) => new(
        key.GetProperty("key").GetString() ?? "",
        key.TryGetProperty("value", out var value) ? value.GetString() ?? "" : "",
        key.GetProperty("create_revision").GetInt64(),
        key.GetProperty("mod_revision").GetInt64(),
        key.GetProperty("version").GetInt64(),
        key.TryGetProperty("lease", out var lease) ? lease.GetInt64() : 0);

    /// <summary>A key with all its fields. Key and value are in base64.</summary>
    public sealed record Record(string Key, string Value, long Created, long Modified, long Version, long Lease);
}
