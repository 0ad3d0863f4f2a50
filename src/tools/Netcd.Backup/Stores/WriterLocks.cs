using Netcd.Base.GoSyntax;

namespace Netcd.Backup.Stores;

/// <summary>The messages about locks, which are the same for all stores.</summary>
internal static class WriterLocks
{
    internal static BackupException Held(string location, string holder) => new(
        $"another backup is writing to {location}: {GoText.Quote(holder.Trim())}. Stop it, or choose another place");

    internal static BackupException Lost(string location, string holder) =>
        new($"another backup has taken over {location}: {GoText.Quote(holder.Trim())}");
}
