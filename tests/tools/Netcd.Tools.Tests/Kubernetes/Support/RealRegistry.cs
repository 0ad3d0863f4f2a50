using System.Text;
using Netcd.Base.Protobuf;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.TestKit;

namespace Netcd.Kubernetes.Tests.Support;

/// <summary>All values that a real kube-apiserver stored, including older revisions.</summary>
internal static class RealRegistry
{
    private static readonly Lazy<IReadOnlyList<RegistryRecord>> Loaded = new(Load);

    public static IReadOnlyList<RegistryRecord> Values => Loaded.Value;

    private static List<RegistryRecord> Load()
    {
        var folder = Directory.CreateTempSubdirectory("netcd-kubernetes-");
        try
        {
            var path = Path.Combine(folder.FullName, "db");
            Fixtures.Gunzip("kube-registry.snap.gz", path);
            using var database = BboltDatabase.Open(RealDisk.Instance, path, new BboltOptions { ReadOnly = true });
            using var transaction = database.BeginRead();
            var values = new List<RegistryRecord>();
            Assert.True(transaction.TryGetBucket("key"u8, out var bucket));
            var cursor = bucket.Cursor();
            for (var isThere = cursor.First(); isThere; isThere = cursor.Next())
            {
                if (Read(cursor.Value) is { Value.Length: > 0 } record)
                {
                    values.Add(record);
                }
            }

            return values;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static RegistryRecord Read(ReadOnlySpan<byte> record)
    {
        var (key, value, revision) = ("", Array.Empty<byte>(), 0L);
        var reader = new ProtoReader(record);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    key = Encoding.UTF8.GetString(reader.ReadBytes(wireType));
                    break;
                case 3:
                    revision = reader.ReadInt64(wireType);
                    break;
                case 5:
                    value = reader.ReadBytes(wireType).ToArray();
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return new RegistryRecord(key, value, revision);
    }
}
