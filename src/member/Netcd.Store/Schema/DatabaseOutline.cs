using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Store.Checksums;
using Netcd.Store.Storage;

namespace Netcd.Store.Schema;

/// <summary>
/// What a database file says about itself and its cluster: a copy of its buckets <c>meta</c>, <c>cluster</c>,
/// <c>members</c> and <c>members_removed</c>. Reading it neither locks nor changes the file.
/// </summary>
public sealed class DatabaseOutline
{
    /// <summary>The outline of a new database.</summary>
    public static readonly DatabaseOutline Empty = new();

    private readonly Dictionary<BucketId, List<KeyValuePair<byte[], byte[]>>> _buckets = new()
    {
        [BucketId.Meta] = [],
        [BucketId.Cluster] = [],
        [BucketId.Members] = [],
        [BucketId.MembersRemoved] = [],
    };

    private DatabaseOutline()
    {
    }

    /// <summary>Index of the last entry whose effects are in the file; zero if none is recorded.</summary>
    public LogIndex ConsistentIndex =>
        new(MetaBucket.ParseNumber(MetaBucket.ConsistentIndexKey, Meta(MetaBucket.ConsistentIndexKey)));

    /// <summary>The term of that entry; zero in databases of etcd 3.4.</summary>
    public Term ConsistentTerm => new(MetaBucket.ParseNumber(MetaBucket.TermKey, Meta(MetaBucket.TermKey)));

    /// <inheritdoc cref="MetaBucket.ReadStorageVersion"/>
    public string? StorageVersion =>
        Meta(MetaBucket.StorageVersionKey) is { } text ? Encoding.UTF8.GetString(text) : null;

    /// <inheritdoc cref="MetaBucket.ReadConfState"/>
    public ConfState? ConfState => Meta(MetaBucket.ConfStateKey) is { } text ? ConfStateJson.Read(text) : null;

    /// <inheritdoc cref="MetaBucket.ReadOldestEtcd"/>
    public uint? OldestEtcd => MetaBucket.ParseOldestEtcd(Meta(MetaBucket.OldestEtcdKey));

    /// <summary>Whether the last commit has a <see cref="Seal"/>, which only netcd writes.</summary>
    public bool IsSealed { get; private init; }

    /// <summary>Returns null if there is no such file.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static DatabaseOutline? Read(IDisk disk, string path)
    {
        if (!disk.FileExists(path))
        {
            return null;
        }

        if (BboltDatabase.IsUnwritten(disk, path, Backend.NewDatabasePageBytes))
        {
            return Empty;
        }

        using var database = BboltDatabase.Open(
            disk, path, new BboltOptions { ReadOnly = true, NoLock = true, ReserveBytes = 0 });
        using var transaction = database.BeginRead();
        var seal = Seal.Read(database);
        seal?.Check(transaction, ofOutline: true);
        var outline = new DatabaseOutline { IsSealed = seal is not null };
        foreach (var (id, records) in outline._buckets)
        {
            if (transaction.TryGetBucket(Buckets.NameOf(id), out var bucket))
            {
                var cursor = bucket.Cursor();
                for (var found = cursor.First(); found; found = cursor.Next())
                {
                    records.Add(new(cursor.Key.ToArray(), cursor.Value.ToArray()));
                }
            }
        }

        return outline;
    }

    /// <summary>Returns the records of one of the four buckets, in ascending key order.</summary>
    public IReadOnlyList<KeyValuePair<byte[], byte[]>> Scan(BucketId bucket) => _buckets[bucket];

    private byte[]? Meta(ReadOnlySpan<byte> key)
    {
        foreach (var (name, value) in _buckets[BucketId.Meta])
        {
            if (key.SequenceEqual(name))
            {
                return value;
            }
        }

        return null;
    }
}
