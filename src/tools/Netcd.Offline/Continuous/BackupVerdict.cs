using Netcd.Backup.Catalog;

namespace Netcd.Offline.Continuous;

/// <summary>The result of reading all of a backup.</summary>
/// <param name="Problems">What is damaged or missing.</param>
/// <param name="Spans">What can be restored all the same.</param>
/// <param name="Unopened">The number of encrypted files of which only the checksum was compared.</param>
public sealed record BackupVerdict(
    IReadOnlyList<BackupProblem> Problems, IReadOnlyList<RestorableSpan> Spans, int Unopened)
{
    /// <summary>Null unless the backup was also restored.</summary>
    public TrialResult? Trial { get; init; }
}
