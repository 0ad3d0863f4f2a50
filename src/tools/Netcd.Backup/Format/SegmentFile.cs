using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using Netcd.Backup.Age;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.Backup.Format;

/// <summary>The bytes of a segment, with a valid checksum and header.</summary>
/// <remarks>
/// <code>
/// "netcd changes 1\n" | header as JSON, "\n" | records, zstd, perhaps age | SHA-256 of all before
/// </code>
/// </remarks>
public sealed class SegmentFile
{
    /// <summary>A segment is cut at a few megabytes, but never within a revision.</summary>
    public const int BytesMax = 2000 << 20;

    private const int ChecksumBytes = SHA256.HashSizeInBytes;

    private readonly ReadOnlyMemory<byte> _body;

    private SegmentFile(ChangesName name, SegmentHeader header, ReadOnlyMemory<byte> content, int bodyStart)
    {
        Name = name;
        Header = header;
        Content = content;
        Checksum = Convert.ToHexStringLower(content.Span[^ChecksumBytes..]);
        _body = content[bodyStart..^ChecksumBytes];
    }

    public ChangesName Name { get; }

    public SegmentHeader Header { get; }

    public ReadOnlyMemory<byte> Content { get; }

    public string Checksum { get; }

    private static ReadOnlySpan<byte> Magic => "netcd changes 1\n"u8;

    /// <summary>Compresses and encrypts records.</summary>
    /// <param name="name">The segment's name.</param>
    /// <param name="previous">The segment before it; null for the first of a timeline.</param>
    /// <param name="position">The position after the records.</param>
    /// <param name="records">The output of a <see cref="RecordWriter"/>.</param>
    /// <param name="recipients">Who can decrypt the records; none to leave them readable.</param>
    public static SegmentFile Seal(
        ChangesName name, SegmentLink? previous, ClusterPosition position, ReadOnlySpan<byte> records,
        IReadOnlyList<AgeRecipient> recipients)
    {
        Invariant.Check(position.Revision == name.Last, $"{name} ends at revision {position.Revision}");
        using var body = new MemoryStream();
        using (var packing = Packing.Pack(body, recipients))
        {
            packing.Write(records);
        }

        var header = new SegmentHeader
        {
            Name = name.ToString(),
            Previous = previous?.Checksum ?? "",
            IsEncrypted = recipients.Count > 0,
            PackedBytes = body.Length,
            RecordBytes = records.Length,
            TimelineBytes = (previous?.TimelineBytes ?? 0) + records.Length,
            Position = position,
        };
        var json = JsonSerializer.SerializeToUtf8Bytes(header, BackupJson.Default.SegmentHeader);
        byte[] content =
        [
            .. Magic, .. json, (byte)'\n', .. body.GetBuffer().AsSpan(0, (int)body.Length), .. new byte[ChecksumBytes],
        ];
        SHA256.HashData(content.AsSpan(..^ChecksumBytes), content.AsSpan(^ChecksumBytes..));
        return new SegmentFile(name, header, content, Magic.Length + json.Length + 1);
    }

    /// <summary>Checks the bytes of a segment. This needs no key.</summary>
    /// <exception cref="DamagedFileException">They are not what was written under this name.</exception>
    public static SegmentFile Parse(ChangesName name, ReadOnlyMemory<byte> content)
    {
        var bytes = content.Span;
        if (!bytes.StartsWith(Magic))
        {
            throw Damaged(name, Magic.StartsWith(bytes) ? Truncated(bytes.Length) : "is not a segment of format 1");
        }

        var headerBytes = bytes[Magic.Length..].IndexOf((byte)'\n');
        if (headerBytes < 0)
        {
            throw Damaged(name, Truncated(bytes.Length));
        }

        var header = ReadHeader(name, bytes.Slice(Magic.Length, headerBytes));
        var bodyStart = Magic.Length + headerBytes + 1;
        if (bytes.Length - bodyStart - ChecksumBytes < Math.Max(0, header.PackedBytes))
        {
            throw Damaged(name, $"{Truncated(bytes.Length)} of {bodyStart + header.PackedBytes + ChecksumBytes}");
        }

        if (!SHA256.HashData(bytes[..^ChecksumBytes]).AsSpan().SequenceEqual(bytes[^ChecksumBytes..]))
        {
            throw Damaged(name, "was changed: it does not match its checksum");
        }

        return header.Name == name.ToString()
            ? new SegmentFile(name, header, content, bodyStart)
            : throw Damaged(name, $"was written under another name: {GoText.Quote(header.Name)}");
    }

    /// <summary>What the next segment needs to know about this one.</summary>
    public SegmentLink Link() => new(Name, Checksum, Header.TimelineBytes);

    /// <summary>Decrypts and decompresses the records.</summary>
    /// <param name="identities">The keys to try.</param>
    /// <param name="buffer">Receives the records; it is replaced if it is too small.</param>
    /// <exception cref="DamagedFileException">No key fits, or the body is damaged.</exception>
    public ReadOnlyMemory<byte> Unpack(IReadOnlyList<AgeIdentity> identities, ref byte[] buffer)
    {
        if (Header.RecordBytes is < 0 or > BytesMax)
        {
            throw Damaged(Name, $"claims to hold {Header.RecordBytes} bytes");
        }

        var length = (int)Header.RecordBytes;
        if (buffer.Length <= length)
        {
            buffer = GC.AllocateUninitializedArray<byte>((int)Math.Min(length + (length / 8L), BytesMax) + 1);
        }

        Invariant.Check(MemoryMarshal.TryGetArray(_body, out var body) && body.Array is not null);
        using var packed = new MemoryStream(body.Array, body.Offset, body.Count, writable: false);
        using var records = Packing.Unpack(Header.Name, packed, Header.IsEncrypted, identities);
        return records.ReadAtLeast(buffer, length + 1, throwOnEndOfStream: false) == length
            ? buffer.AsMemory(0, length)
            : throw Damaged(Name, "does not hold as many bytes as its header says");
    }

    private static SegmentHeader ReadHeader(ChangesName name, ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, BackupJson.Default.SegmentHeader) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw Damaged(name, "was changed: its header cannot be read");
        }
    }

    private static string Truncated(int length) => $"is truncated: it has {length} bytes";

    private static DamagedFileException Damaged(ChangesName name, string problem) => new(name.ToString(), problem);
}

/// <summary>The end of a chain of segments.</summary>
/// <param name="Name">The last segment.</param>
/// <param name="Checksum">Its checksum, which the next segment repeats.</param>
/// <param name="TimelineBytes">The length of all records of the timeline so far.</param>
public sealed record SegmentLink(ChangesName Name, string Checksum, long TimelineBytes);
