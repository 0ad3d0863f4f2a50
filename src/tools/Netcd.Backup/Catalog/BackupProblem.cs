namespace Netcd.Backup.Catalog;

/// <summary>Something that is wrong with a backup.</summary>
/// <param name="File">The file, or the folder if files are missing.</param>
/// <param name="Problem">What is wrong, as a predicate: "is truncated".</param>
public sealed record BackupProblem(string File, string Problem)
{
    public override string ToString() => $"{File} {Problem}";
}
