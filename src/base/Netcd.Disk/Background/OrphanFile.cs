namespace Netcd.Disk.Background;

/// <summary>
/// Frees the blocks of a deleted or replaced file in small steps. Closing it would free them all at once, and the disk
/// would do little else meanwhile: with 4.5 GB on ext4 with <c>discard</c>, syncs of the log took up to 65 ms each.
/// </summary>
public static class OrphanFile
{
    /// <summary>
    /// Shrinks the file by one step. False if it has at most one step left, or somebody else can still read it
    /// (<see cref="IDiskFile.IsOrphan"/>). The loss of its name must be durable, and its maps must no longer be read.
    /// </summary>
    public static bool TryShrink(IDiskFile file)
    {
        try
        {
            var length = file.Length - DiskPolicy.OrphanStepBytes;
            if (length <= 0 || !file.IsOrphan)
            {
                return false;
            }

            // Without the sync, a file system with a journal would collect the steps and free them together.
            file.SetLength(length);
            file.SyncData();
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Nothing depends on the content, and closing the file frees the rest.
            return false;
        }
    }
}
