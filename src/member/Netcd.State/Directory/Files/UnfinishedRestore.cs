namespace Netcd.State.Directory.Files;

/// <summary>
/// The directory in which a restore works until its files are complete. A member that started next to it would be
/// empty, but look healthy.
/// </summary>
public static class UnfinishedRestore
{
    /// <summary>
    /// Returns why a member must not start on a data directory; null if no restore was interrupted there.
    /// </summary>
    public static string? Find(string dataDirectory)
    {
        var unfinished = Path.Combine(dataDirectory, DataLayout.RestoreFolder);
        return System.IO.Directory.Exists(unfinished)
            && !System.IO.Directory.Exists(Path.Combine(dataDirectory, "member"))
            ? $"a restore into {dataDirectory} was not finished: delete {unfinished} and restore the snapshot again"
            : null;
    }
}
