using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.Client;

/// <summary>
/// A part of a member's database from <see cref="MaintenanceClient.SnapshotPartsAsync"/>. It is valid only until the
/// next part is read.
/// </summary>
/// <param name="Blob">The bytes. The last part contains the SHA-256 of all others.</param>
/// <param name="RemainingBytes">The number of bytes that are still to be received.</param>
/// <example>
/// <code>
/// await foreach (var part in client.Maintenance.SnapshotPartsAsync())
/// {
///     Console.WriteLine($"{part.Blob.Length} bytes, {part.RemainingBytes} to come");
/// }
/// </code>
/// </example>
[StructLayout(LayoutKind.Auto)]
public readonly record struct SnapshotPart(ReadOnlyMemory<byte> Blob, ulong RemainingBytes)
{
    // Field numbers of etcdserverpb.SnapshotResponse.
    private const int RemainingField = 2;
    private const int BlobField = 3;
    private const int VersionField = 4;

    private readonly string? _version;

    /// <summary>The storage version of the database, such as 3.7.0. Empty if the member does not send it.</summary>
    public string Version
    {
        get => _version ?? string.Empty;
        internal init => _version = value.Length > 0 ? value : null;
    }

    internal static SnapshotPart Read(ReadOnlyMemory<byte> message)
    {
        var remaining = 0UL;
        var blob = ReadOnlyMemory<byte>.Empty;
        var version = string.Empty;
        var reader = new ProtoReader(message.Span);
        try
        {
            while (reader.TryReadTag(out var field, out var wireType))
            {
                switch (field)
                {
                    case RemainingField:
                        remaining = reader.ReadUInt64(wireType);
                        break;
                    case BlobField:
                        var length = reader.ReadBytes(wireType).Length;
                        blob = message.Slice(reader.Position - length, length);
                        break;
                    case VersionField:
                        version = reader.ReadString(wireType);
                        break;
                    default:
                        reader.Skip(wireType);
                        break;
                }
            }
        }
        catch (ProtoException malformed)
        {
            throw new EtcdException(StatusCode.Internal, $"malformed snapshot: {malformed.Message}", malformed);
        }

        return new SnapshotPart(blob, remaining) { Version = version };
    }
}
