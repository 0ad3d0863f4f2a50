using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Bbolt.Walking;
using Netcd.Disk;
using Netcd.Store.Schema;

namespace Netcd.Store.Opening;

/// <summary>
/// Scans a database while it is received. It keeps the records in a scratch file, with checksums for their values. So
/// the database is not read again, which could not come from the cache if it is larger than the memory.
/// </summary>
public sealed class DatabaseScanner : IValueShortener, IDisposable
{
    // The mod revision of a shortened record. The first change of a store has revision 2.
    private const long ShortenedMark = 1;

    private readonly IDisk _disk;
    private readonly string _path;
    private readonly PageExtract _extract;

    /// <param name="disk">The disk with the file.</param>
    /// <param name="path">The file that gets the bytes.</param>
    /// <param name="scratch">An empty file, which this closes.</param>
    public DatabaseScanner(IDisk disk, string path, IDiskFile scratch) =>
        (_disk, _path, _extract) = (disk, path, new PageExtract(disk, scratch, this));

    /// <inheritdoc cref="PageExtract.Add"/>
    public void Add(ReadOnlySpan<byte> bytes) => _extract.Add(bytes);

    /// <summary>Checks the file, which must have exactly the bytes that were added.</summary>
    /// <exception cref="CorruptionException">The file is damaged or incomplete.</exception>
    public ScannedDatabase Complete()
    {
        _extract.Complete();
        return new ScannedDatabase(_disk, _path, _extract);
    }

    public void Dispose() => _extract.Dispose();

    /// <summary>Returns the checksum of the original if a record is a shortened one.</summary>
    internal static uint? ChecksumIn(in StoredKeyValue record) =>
        record is { ModRevision: ShortenedMark, Value.Length: sizeof(uint) }
            ? BinaryPrimitives.ReadUInt32LittleEndian(record.Value)
            : null;

    int IValueShortener.Shorten(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Span<byte> destination)
    {
        if (!RevisionKey.TryRead(key, out _, out _) || !StoredKeyValue.TryParseInOrder(value, out var record))
        {
            return -1;
        }

        var version = new KeyVersion(record.CreateRevision, ShortenedMark, record.Version);
        var length = StoredKeyValue.SizeOf(record.Key.Length, sizeof(uint), version, record.Lease);
        if (record.Key.IsEmpty || record.ModRevision == ShortenedMark)
        {
            return -1;
        }

        if (length > value.Length)
        {
            value.CopyTo(destination);
            return value.Length;
        }

        Span<byte> checksum = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(checksum, Crc32C.Update(0, value));
        StoredKeyValue.Write(destination[..length], record.Key, checksum, version, record.Lease);
        return length;
    }
}
