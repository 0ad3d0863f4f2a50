using System.Buffers.Binary;
using System.Text;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.State.Machine.Versions;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;
using Netcd.Wal;

namespace Netcd.Offline.Maintenance;

/// <summary>
/// Changes the schema version of a stopped member's database, so that a member of another release can start on it.
/// Source: etcd's etcdutl/etcdutl/migrate_command.go and server/storage/schema.
/// </summary>
public sealed class StorageMigration(OfflineTools tools, string dataDirectory, MigrationTarget target, bool force)
{
    private static readonly Release Versioned = StoredVersion.First;

    // Field of InternalRaftRequest: the one request that only 3.6 understands.
    private const int DowngradeVersionTestField = 9900;
    private const int DowngradeVersionField = 1;

    private readonly DataDirectory _layout = new(dataDirectory);

    /// <exception cref="OfflineException">The migration was refused; the message is etcd's.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Run()
    {
        DataFile.Require(tools.Disk, _layout.Database);
        using var database = DataFile.Open(tools, _layout.Database, new BboltOptions());
        try
        {
            Migrate(database);
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(corruption.Message, corruption);
        }
    }

    private void Migrate(BboltDatabase database)
    {
        if (Detect(database) is not { } current)
        {
            tools.Error(
                "failed to detect storage version. Please make sure you are using data dir from etcd v3.5 and older");
            throw new OfflineException("missing term information");
        }

        if (current == target.Release)
        {
            tools.Info("storage version up-to-date", ("storage-version", target.ToString()));
            return;
        }

        var needed = NeededByLog();
        if (Refusal(current, needed) is not { } refusal)
        {
            Write(database, target.Release);
            tools.Info("updated storage version", ("new-storage-version", target.Release.ToString()));
            return;
        }

        if (!force)
        {
            throw new OfflineException(refusal);
        }

        tools.Info("normal migrate failed, trying with force", ("error", refusal));
        Write(database, target.Release);
        if (target.Release < Versioned)
        {
            tools.Warn("forcefully cleared storage version");
        }
        else
        {
            tools.Warn("forcefully set storage version", ("storage-version", target.ToString()));
        }
    }

    private static Release? Detect(BboltDatabase database)
    {
        using var transaction = database.BeginRead();
        if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Meta), out var meta))
        {
            return null;
        }

        if (meta.TryGet(MetaBucket.StorageVersionKey, out var text))
        {
            var version = Encoding.UTF8.GetString(text);
            return Release.TryParse(version, out var stored)
                ? stored
                : throw new CorruptionException("bucket meta: storageVersion", $"'{version}' is not a version");
        }

        // A database of 3.5 is recognized by the term, which is stored next to the consistent index.
        return meta.TryGet(MetaBucket.TermKey, out var term) && term.Length == sizeof(ulong)
            && BinaryPrimitives.ReadUInt64BigEndian(term) != 0
                ? new Release(3, 5)
                : null;
    }

    private string? Refusal(Release current, Release? needed)
    {
        if (current.Major != target.Release.Major)
        {
            tools.Error(
                "Changing major storage version is not supported",
                ("storage-version", current.ToString()),
                ("target-storage-version", target.Release.ToString()));
            return "cannot create migration plan: changing major storage version is not supported";
        }

        // A step between two minor versions applies or reverts the changes of the higher one. 3.6 adds the key with the
        // version, and 3.7 changes nothing else.
        for (var version = current; version != target.Release;)
        {
            var isUpgrade = version < target.Release;
            var higher = isUpgrade ? version with { Minor = version.Minor + 1 } : version;
            if (higher < Versioned || higher > Release.Own)
            {
                return $"cannot create migration plan: version \"{higher}\" is not supported";
            }

            version = isUpgrade ? higher : version.Previous;
        }

        return target.Release < current && needed is { } lowest && target.Release < lowest
            ? "cannot downgrade storage, WAL contains newer entries, as the target version "
                + $"({target.Release}) is lower than the version ({lowest}) detected from WAL logs"
            : null;
    }

    private static void Write(BboltDatabase database, Release version)
    {
        // The commit erases the checksums.
        SealCheck.Run(database);
        using var transaction = database.BeginWrite();
        var meta = transaction.CreateBucket(Buckets.NameOf(BucketId.Meta));
        if (version < Versioned)
        {
            meta.Delete(MetaBucket.StorageVersionKey);
        }
        else
        {
            meta.Put(MetaBucket.StorageVersionKey, Encoding.ASCII.GetBytes(version.ToString()));
        }

        transaction.Commit();
    }

    // Returns the highest release that an entry after the last snapshot requires; null if all releases support all
    // entries.
    private Release? NeededByLog()
    {
        try
        {
            DataDirectory.Require(tools.Disk, _layout.Wal);
            var start = _layout.FindStart(tools).Record;
            return WriteAheadLog.Read(tools.Disk, _layout.Wal, start).Entries.Select(Needed).Max();
        }
        catch (Exception problem) when (problem is OfflineException or CorruptionException)
        {
            tools.Error("Failed to finalize config", ("error", problem.Message));
            throw new OfflineException($"failed to read wal: {problem.Message}", problem);
        }
    }

    private static Release? Needed(Entry entry)
    {
        if (entry.Type != EntryType.Normal)
        {
            return null;
        }

        try
        {
            var reader = new ProtoReader(entry.Data.Span);
            while (reader.TryReadTag(out var field, out var wireType))
            {
                if (field == DowngradeVersionTestField)
                {
                    return NeededByTest(reader.ReadBytes(wireType));
                }

                reader.Skip(wireType);
            }
        }
        catch (ProtoException malformed)
        {
            throw new CorruptionException($"entry {entry.Index}", malformed.Message, malformed);
        }

        return null;
    }

    private static Release NeededByTest(ReadOnlySpan<byte> message)
    {
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == DowngradeVersionField)
            {
                return Release.TryParse(reader.ReadString(wireType), out var version) && version > Versioned
                    ? version
                    : Versioned;
            }

            reader.Skip(wireType);
        }

        return Versioned;
    }
}
