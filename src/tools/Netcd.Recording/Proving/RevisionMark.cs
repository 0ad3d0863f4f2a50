using System.Buffers.Binary;
using System.Security.Cryptography;
using Netcd.Proto.Mvcc;

namespace Netcd.Recording.Proving;

/// <summary>A checksum of one revision's changes, which shows whether a cluster still has the same history.</summary>
internal static class RevisionMark
{
    private const int Digits = 16;

    /// <param name="changes">All changes of the revision.</param>
    /// <param name="hidesValues">
    /// Whether to leave the values out. The mark is not encrypted, so it would let people test guesses at a secret.
    /// </param>
    public static string Of(IReadOnlyList<Event> changes, bool hidesValues)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        foreach (var change in changes)
        {
            var key = change.Kv;
            foreach (var number in (ReadOnlySpan<long>)
                [(long)change.Type, key.CreateRevision, key.Version, key.Lease, key.Key.Length, key.Value.Length])
            {
                BinaryPrimitives.WriteInt64BigEndian(bytes, number);
                hash.AppendData(bytes);
            }

            hash.AppendData(key.Key.Span);
            hash.AppendData(hidesValues ? [] : key.Value.Span);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..Digits];
    }

    /// <summary>Whether changes have a mark, in either of its forms.</summary>
    public static bool Matches(IReadOnlyList<Event> changes, string mark) =>
        Of(changes, hidesValues: false) == mark || Of(changes, hidesValues: true) == mark;
}
