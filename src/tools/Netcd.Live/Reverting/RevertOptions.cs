using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Live.Reverting;

/// <summary>Which keys a <see cref="Reversion"/> takes, and from when.</summary>
/// <param name="Span">The keys.</param>
/// <param name="Kinds">Loads the table of kinds.</param>
public sealed record RevertOptions(KeySpan Span, Func<KindTable> Kinds)
{
    /// <summary>The revision of the source whose values are wanted; 0 for its latest.</summary>
    public long Revision { get; init; }

    /// <summary>The revision of the cluster that the user has seen; 0 for its latest.</summary>
    public long ShownRevision { get; init; }

    /// <summary>Whether the source is a backup. Otherwise it is the cluster itself.</summary>
    public bool IsFromBackup { get; init; }

    /// <summary>Whether keys with leases are written too, and objects that are needless or may do harm.</summary>
    public bool IsAll { get; init; }

    /// <summary>How many of the keys that did not exist then are deleted. The others stay.</summary>
    public int DeletionsMax { get; init; }

    /// <summary>The plan ends after so many keys, or before its values exceed <see cref="BytesMax"/>.</summary>
    public int KeysMax { get; init; } = int.MaxValue;

    public long BytesMax { get; init; } = 1L << 30;

    public EncryptionConfig? Encryption { get; init; }

    /// <summary>Leaves out the keys for which it returns false.</summary>
    public Func<ReadOnlyMemory<byte>, bool> Selects { get; init; } = static _ => true;
}
