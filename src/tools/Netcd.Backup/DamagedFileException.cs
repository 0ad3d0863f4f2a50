namespace Netcd.Backup;

/// <summary>One file of a backup cannot be used. The others may be sound.</summary>
/// <param name="file">The file's name in the backup.</param>
/// <param name="problem">What is wrong, as a predicate: "is truncated".</param>
/// <param name="inner">The cause.</param>
public sealed class DamagedFileException(string file, string problem, Exception? inner = null)
    : BackupException($"{file} {problem}", inner)
{
    public string File { get; } = file;

    public string Problem { get; } = problem;
}
