using Netcd.Base;

namespace Netcd.Doctor.Survivors;

/// <summary>
/// One write in a member's database. A cluster that was founded again has the old IDs, and soon the old revisions too,
/// but not the same writes.
/// </summary>
/// <param name="Key">The key.</param>
/// <param name="Revision">The revision of the write.</param>
/// <param name="Check">16 bits of the value's checksum, which are too few to give a secret away.</param>
public sealed record KeySample(byte[] Key, long Revision, ushort Check)
{
    /// <summary>Longer keys are not sampled, because an operator has to paste them.</summary>
    public const int KeyBytesMax = 512;

    public static KeySample Of(ReadOnlySpan<byte> key, long revision, ReadOnlySpan<byte> value) =>
        new(key.ToArray(), revision, (ushort)Crc32C.Update(0, value));

    public bool Matches(KeySample other) =>
        (Revision, Check) == (other.Revision, other.Check) && Key.AsSpan().SequenceEqual(other.Key);
}
