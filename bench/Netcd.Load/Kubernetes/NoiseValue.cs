using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Base;

namespace Netcd.Load.Kubernetes;

/// <summary>
/// A value, which is a piece of one array of random bytes. Each piece begins with its own position. So eight bytes
/// stand for a value, and every byte that a server returns can be checked.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct NoiseValue(int Start, int Length)
{
    private const int StepBytes = 16;
    private const int Starts = 8192;

    private static readonly byte[] Noise = NewNoise();

    public ReadOnlySpan<byte> Span => Noise.AsSpan(Start, Length);

    /// <summary>Returns a value whose length differs from the given one by up to a quarter.</summary>
    public static NoiseValue Next(Prng random, int bytes) =>
        new(random.Next(Starts) * StepBytes, random.Next(bytes * 3 / 4, bytes * 5 / 4));

    public static NoiseValue Read(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.TryReadInt32LittleEndian(bytes, out var start) && start >= 0
        && start <= Noise.Length - bytes.Length && bytes.SequenceEqual(Noise.AsSpan(start, bytes.Length))
            ? new(start, bytes.Length)
            : throw new LoadException("got a value that nobody has written");

    public ByteString ToByteString() => UnsafeByteOperations.UnsafeWrap(Noise.AsMemory(Start, Length));

    private static byte[] NewNoise()
    {
        var noise = new byte[2 * Starts * StepBytes];
        new Prng(1).Fill(noise);
        for (var start = 0; start < noise.Length; start += StepBytes)
        {
            BinaryPrimitives.WriteInt32LittleEndian(noise.AsSpan(start), start);
        }

        return noise;
    }
}
