using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using Netcd.Base.Protobuf;

namespace Netcd.Inspect.Cluster.Audit;

/// <summary>The bytes of a secret or a config map in plain text, found by the way in which they begin.</summary>
/// <remarks>A file is searched in pieces that overlap by more than the largest secret.</remarks>
/// <param name="IsSecret">Whether it is a secret, and not a config map.</param>
/// <param name="Bytes">The object. It is incomplete if its end was overwritten.</param>
public sealed record PlainCopy(bool IsSecret, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The most bytes that are taken for one object. Kubernetes allows 1 MiB of data.</summary>
    public const int BytesMax = 2 << 20;

    // How an API server begins these kinds, in protobuf and in JSON.
    private static readonly (byte[] Start, bool IsSecret)[] Starts =
    [
        ([.. "k8s\0\n\f\n\x02v1\x12\x06Secret"u8], true),
        ([.. "k8s\0\n\x0f\n\x02v1\x12\tConfigMap"u8], false),
        ([.. "{\"kind\":\"Secret\",\"apiVersion\":\"v1\""u8], true),
        ([.. "{\"kind\":\"ConfigMap\",\"apiVersion\":\"v1\""u8], false),
    ];

    /// <summary>Is the same for copies of the same value.</summary>
    public long Hash => BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Bytes.Span));

    /// <summary>The bytes from the object's start on, with what follows it.</summary>
    public ReadOnlyMemory<byte> Onward { get; private init; }

    /// <summary>Whether a stored value is not encrypted. Damage does not keep anybody from reading it.</summary>
    public static bool IsPlain(ReadOnlyMemory<byte> value) => !value.Span.StartsWith("k8s:enc:"u8);

    /// <summary>Finds the objects that begin in the first <paramref name="startsBelow"/> bytes.</summary>
    public static IEnumerable<PlainCopy> FindAll(ReadOnlyMemory<byte> bytes, int startsBelow)
    {
        foreach (var (start, isSecret) in Starts)
        {
            var searched = bytes[..Math.Min(bytes.Length, startsBelow + start.Length - 1)];
            for (var position = 0; searched.Span[position..].IndexOf(start) is >= 0 and var skipped;)
            {
                position += skipped;
                var rest = bytes.Slice(position, Math.Min(BytesMax, bytes.Length - position));
                var length = start[0] == '{' ? JsonLength(rest.Span) : ProtobufLength(rest.Span, start.Length);
                yield return new PlainCopy(isSecret, rest[..length]) { Onward = rest };
                position += start.Length;
            }
        }
    }

    /// <summary>Finds the objects in a stream of any length. Each is valid until the next one is requested.</summary>
    /// <param name="source">The stream.</param>
    /// <param name="buffer">Must be longer than <see cref="BytesMax"/>.</param>
    /// <param name="report">Receives the number of bytes after each read.</param>
    public static IEnumerable<PlainCopy> FindAll(Stream source, Memory<byte> buffer, Action<int> report)
    {
        for (var kept = 0; ; kept = BytesMax)
        {
            var count = source.ReadAtLeast(buffer.Span[kept..], buffer.Length - kept, throwOnEndOfStream: false);
            report(count);

            // An object near the end of the buffer is left for the next round, which has all of it.
            var isLast = kept + count < buffer.Length;
            foreach (var copy in FindAll(buffer[..(kept + count)], isLast ? kept + count : buffer.Length - BytesMax))
            {
                yield return copy;
            }

            if (isLast)
            {
                yield break;
            }

            buffer[^BytesMax..].CopyTo(buffer);
        }
    }

    // The object's own message follows its type.
    private static int ProtobufLength(ReadOnlySpan<byte> bytes, int typeBytes)
    {
        try
        {
            var reader = new ProtoReader(bytes[typeBytes..]);
            if (reader.TryReadTag(out _, out var wireType))
            {
                reader.Skip(wireType);
            }

            return typeBytes + reader.Position;
        }
        catch (ProtoException)
        {
            return typeBytes;
        }
    }

    private static int JsonLength(ReadOnlySpan<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes);
        try
        {
            reader.Read();
            reader.Skip();
        }
        catch (JsonException)
        {
            // The rest was overwritten.
        }

        return (int)Math.Min(reader.BytesConsumed, bytes.Length);
    }
}
