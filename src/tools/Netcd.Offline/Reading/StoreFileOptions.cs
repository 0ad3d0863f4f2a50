using Netcd.Backup.Age;

namespace Netcd.Offline.Reading;

/// <summary>How to read a snapshot, a data directory, or an archive with one of them.</summary>
public sealed record StoreFileOptions
{
    /// <summary>Directory of the log; null or empty if it is in the data directory.</summary>
    public string? WalDirectory { get; init; }

    /// <summary>Whether to include entries of the log that may not be committed.</summary>
    public bool WithUncommitted { get; init; }

    /// <summary>The file or folder to read in an archive; empty to find it.</summary>
    public string Entry { get; init; } = "";

    /// <summary>The flag that sets <see cref="Entry"/>, for errors.</summary>
    public string EntryFlag { get; init; } = "entry";

    /// <summary>Returns the secret keys. It is called only for an encrypted file.</summary>
    public Func<IReadOnlyList<AgeIdentity>> Identities { get; init; } = static () => [];
}
