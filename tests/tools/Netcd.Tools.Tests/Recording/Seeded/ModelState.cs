using System.Collections.Immutable;
using Google.Protobuf;
using Netcd.Proto.Mvcc;

namespace Netcd.Recording.Tests.Seeded;

/// <summary>The keys, leases and users of a cluster after an operation, computed without the cluster.</summary>
internal sealed record ModelState(
    long Revision, ImmutableSortedDictionary<string, KeyValue> Keys, ImmutableSortedSet<long> Leases, ImmutableSortedSet<string> Users)
{
    public static ModelState Empty { get; } = new(
        1, ImmutableSortedDictionary.Create<string, KeyValue>(StringComparer.Ordinal), [], ImmutableSortedSet.Create<string>(StringComparer.Ordinal));

    public ModelState Put(string key, string value, long lease)
    {
        var old = Keys.GetValueOrDefault(key);
        var record = new KeyValue
        {
            Key = ByteString.CopyFromUtf8(key),
            Value = ByteString.CopyFromUtf8(value),
            CreateRevision = old?.CreateRevision ?? Revision + 1,
            ModRevision = Revision + 1,
            Version = (old?.Version ?? 0) + 1,
            Lease = lease,
        };
        return this with { Revision = Revision + 1, Keys = Keys.SetItem(key, record) };
    }

    public ModelState Delete(Func<KeyValue, bool> matches) =>
        Keys.Where(one => matches(one.Value)).Select(static one => one.Key).ToList() is [_, ..] gone
            ? this with { Revision = Revision + 1, Keys = Keys.RemoveRange(gone) }
            : this;

    public override string ToString() => $"revision {Revision}, leases [{string.Join(' ', Leases)}], users [{string.Join(' ', Users)}]";

    public bool HasKeysOf(RestoredMoment restored) => Keys.Values.SequenceEqual(restored.Keys.Values);
}
