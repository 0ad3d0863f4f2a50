using Netcd.Bbolt;

namespace Netcd.Offline.Checking;

/// <summary>The result of checking a database file.</summary>
/// <param name="Path">Path of the file.</param>
/// <param name="SizeBytes">Logical size; 0 if the file has no valid state.</param>
/// <param name="Pages">Number of pages below the high water mark.</param>
/// <param name="TxId">The last transaction of the state that was checked.</param>
/// <param name="Buckets">Number of readable records in each bucket.</param>
/// <param name="Problems">Empty for a sound file.</param>
public sealed record DatabaseReport(
    string Path,
    long SizeBytes,
    long Pages,
    TxId TxId,
    IReadOnlyList<(string Name, long Records)> Buckets,
    IReadOnlyList<DatabaseProblem> Problems)
{
    public bool IsSound => Problems.Count == 0;
}
