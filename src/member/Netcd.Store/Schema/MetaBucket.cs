using System.Buffers.Binary;
using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.Store.Storage;

namespace Netcd.Store.Schema;

/// <summary>Typed access to bucket <c>meta</c>. Writers hold the backend's write gate.</summary>
public static class MetaBucket
{
    internal static ReadOnlySpan<byte> ConsistentIndexKey => "consistent_index"u8;

    internal static ReadOnlySpan<byte> TermKey => "term"u8;

    internal static ReadOnlySpan<byte> ConfStateKey => "confState"u8;

    internal static ReadOnlySpan<byte> ScheduledCompactKey => "scheduledCompactRev"u8;

    internal static ReadOnlySpan<byte> FinishedCompactKey => "finishedCompactRev"u8;

    internal static ReadOnlySpan<byte> StorageVersionKey => "storageVersion"u8;

    /// <summary>
    /// A key of netcd's own, which exists only while members make only some of their checks on requests. One byte names
    /// the checks, eight bytes have the consistent index. A program that does not know the key leaves an outdated index
    /// behind.
    /// </summary>
    internal static ReadOnlySpan<byte> RemainingChecksKey => "netcdRemainingChecks"u8;

    /// <summary>
    /// Another key of netcd's own, which exists only while a member runs etcd 3.5 or older. It has that member's
    /// release as four bytes.
    /// </summary>
    internal static ReadOnlySpan<byte> OldestEtcdKey => "netcdOldestEtcd"u8;

    internal static ReadOnlySpan<byte> OldestEtcdIndexKey => "netcdOldestEtcdIndex"u8;

    /// <summary>Main revision of the last accepted compaction; null if there was none.</summary>
    public static long? ReadScheduledCompact(Backend backend) => ReadRevision(backend, ScheduledCompactKey);

    /// <summary>Main revision of the last compaction whose deletions are complete; null if there was none.</summary>
    public static long? ReadFinishedCompact(Backend backend) => ReadRevision(backend, FinishedCompactKey);

    public static void WriteScheduledCompact(Backend backend, long revision) =>
        WriteRevision(backend, ScheduledCompactKey, revision);

    public static void WriteFinishedCompact(Backend backend, long revision) =>
        WriteRevision(backend, FinishedCompactKey, revision);

    /// <summary>Returns the storage version, such as <c>3.6.0</c>; null below schema 3.6.</summary>
    public static string? ReadStorageVersion(Backend backend) =>
        backend.Get(BucketId.Meta, StorageVersionKey) is { } text ? Encoding.UTF8.GetString(text) : null;

    /// <summary>Writes the storage version, or deletes the key if it is null (schema 3.5 has none).</summary>
    public static void WriteStorageVersion(Backend backend, string? version)
    {
        if (version is null)
        {
            backend.Delete(BucketId.Meta, StorageVersionKey);
        }
        else
        {
            backend.Put(BucketId.Meta, StorageVersionKey, Encoding.UTF8.GetBytes(version));
        }
    }

    /// <summary>
    /// Returns the checks that members still make on requests, as of the consistent index; null if all.
    /// </summary>
    /// <param name="backend">The backend.</param>
    /// <param name="isOutdated">Whether another program has applied entries since the key was written.</param>
    public static byte? ReadRemainingChecks(Backend backend, out bool isOutdated)
    {
        var bytes = backend.Get(BucketId.Meta, RemainingChecksKey);
        var isCurrent = bytes?.Length == 1 + sizeof(ulong)
            && BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(1)) == backend.ConsistentIndex.Value;
        isOutdated = bytes is not null && !isCurrent;
        return isCurrent ? bytes![0] : null; // Checked above.
    }

    /// <summary>Writes the checks. While the key exists, this must be repeated with each entry.</summary>
    public static void WriteRemainingChecks(Backend backend, byte checks, LogIndex consistentIndex)
    {
        var bytes = new byte[1 + sizeof(ulong)];
        bytes[0] = checks;
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(1), consistentIndex.Value);
        backend.Put(BucketId.Meta, RemainingChecksKey, bytes);
    }

    public static void RemoveRemainingChecks(Backend backend) => backend.Delete(BucketId.Meta, RemainingChecksKey);

    /// <summary>
    /// The oldest etcd release among the members as a number; 0 if none is left, null if the log never named one.
    /// </summary>
    public static uint? ReadOldestEtcd(Backend backend) => ParseOldestEtcd(backend.Get(BucketId.Meta, OldestEtcdKey));

    internal static uint? ParseOldestEtcd(byte[]? value) =>
        value is { Length: sizeof(uint) } ? BinaryPrimitives.ReadUInt32BigEndian(value) : null;

    /// <summary>The entry that named that release; null if it is not recorded.</summary>
    public static LogIndex? ReadOldestEtcdIndex(Backend backend) =>
        backend.Get(BucketId.Meta, OldestEtcdIndexKey) is { Length: sizeof(ulong) } bytes
            ? new LogIndex(BinaryPrimitives.ReadUInt64BigEndian(bytes))
            : null;

    public static void WriteOldestEtcd(Backend backend, uint release, LogIndex index)
    {
        var (number, entry) = (new byte[sizeof(uint)], new byte[sizeof(ulong)]);
        BinaryPrimitives.WriteUInt32BigEndian(number, release);
        BinaryPrimitives.WriteUInt64BigEndian(entry, index.Value);
        backend.Put(BucketId.Meta, OldestEtcdKey, number);
        backend.Put(BucketId.Meta, OldestEtcdIndexKey, entry);
    }

    /// <summary>
    /// Returns the configuration written with the last commit after a conf change; null if none was ever written.
    /// </summary>
    public static ConfState? ReadConfState(Backend backend) =>
        backend.Get(BucketId.Meta, ConfStateKey) is { } text ? ConfStateJson.Read(text) : null;

    /// <summary>Index of the last entry whose effects are in the file; zero if none is recorded.</summary>
    internal static LogIndex ReadConsistentIndex(BackendPages pages) => new(ReadNumber(pages, ConsistentIndexKey));

    internal static long? ReadScheduledCompact(BackendPages pages) =>
        ParseRevision(ScheduledCompactKey, pages.Get(BucketId.Meta, ScheduledCompactKey));

    /// <summary>Main revision of the last compaction, finished or not; -1 if there was none.</summary>
    internal static long ReadLastCompact(BboltReadTransaction state)
    {
        long Read(ReadOnlySpan<byte> key) =>
            state.TryGetBucket(Buckets.NameOf(BucketId.Meta), out var meta) && meta.TryGet(key, out var value)
                ? ParseRevision(key, value.ToArray()) ?? -1
                : -1;

        return Math.Max(Read(ScheduledCompactKey), Read(FinishedCompactKey));
    }

    internal static Term ReadTerm(BackendPages pages) => new(ReadNumber(pages, TermKey));

    /// <summary>Returns the number in a key's value; zero if there is no value.</summary>
    internal static ulong ParseNumber(ReadOnlySpan<byte> key, byte[]? bytes) =>
        bytes is null ? 0
        : bytes.Length == 8 ? BinaryPrimitives.ReadUInt64BigEndian(bytes)
        : throw Damaged(key, $"{bytes.Length} bytes instead of 8");

    private static ulong ReadNumber(BackendPages pages, ReadOnlySpan<byte> key) =>
        ParseNumber(key, pages.Get(BucketId.Meta, key));

    private static long? ReadRevision(Backend backend, ReadOnlySpan<byte> key) =>
        ParseRevision(key, backend.Get(BucketId.Meta, key));

    internal static long? ParseRevision(ReadOnlySpan<byte> key, byte[]? bytes)
    {
        if (bytes is null)
        {
            return null;
        }

        return RevisionKey.TryRead(bytes, out var revision, out _)
            ? revision.Main
            : throw Damaged(key, "not a revision");
    }

    private static void WriteRevision(Backend backend, ReadOnlySpan<byte> key, long revision)
    {
        var bytes = new byte[RevisionKey.LengthBytes];
        RevisionKey.Write(bytes, new Revision(revision, 0), tombstone: false);
        backend.Put(BucketId.Meta, key, bytes);
    }

    private static CorruptionException Damaged(ReadOnlySpan<byte> key, string problem) =>
        new($"bucket meta: {Encoding.UTF8.GetString(key)}", problem);
}
