using System.Globalization;
using Netcd.Disk;
using Netcd.Doctor.Stopped;

namespace Netcd.Offline.Observing;

/// <summary>
/// Finds files that the member's user cannot open. The trial start misses them if root runs it, and a restore or a
/// defragmentation as root leaves such files.
/// </summary>
internal static class FileAccessCheck
{
    // Accounts for services have lower numbers than those for people.
    private const uint FirstPerson = 1000;

    /// <summary>Returns null if the user is unknown.</summary>
    /// <param name="seen">Names the directories.</param>
    /// <param name="named">The user's number; null to take an owner of the files.</param>
    internal static ObservedAccess? Run(DirectoryObservations seen, uint? named)
    {
        var member = Path.Combine(seen.DataDirectory, "member");
        string[] folders = [member, Path.Combine(member, "snap"), seen.WalDirectory ?? Path.Combine(member, "wal")];
        var inside = folders.Where(Directory.Exists).SelectMany(UsedIn).ToList();
        var paths = inside.Prepend(seen.DataDirectory);

        // A person may have made the directory for a member that runs as root.
        var sample = inside.Find(static path => FileOwner.Of(path)?.User > 0) ?? Array.Find(
            [seen.DataDirectory, Path.GetDirectoryName(seen.DataDirectory) ?? "/"],
            static path => FileOwner.Of(path)?.User is > 0 and < FirstPerson);
        if ((named ?? (sample is null ? null : FileOwner.Of(sample)?.User)) is not { } user)
        {
            return null;
        }

        return new ObservedAccess(
            NameOf(user),
            named is not null ? "--run-as names that user." : $"{sample} belongs to {NameOf(user)}.",
            [
                .. paths.Where(path => !Allows(path, user))
                    .Select(static path => $"{path} belongs to {NameOf(FileOwner.Of(path)?.User ?? 0)}"),
            ]);
    }

    /// <summary>Returns null for an empty name.</summary>
    /// <exception cref="OfflineException">There is no such user.</exception>
    internal static uint? NumberOf(string user) => user.Length == 0 ? null
        : uint.TryParse(Array.Find(Accounts(), row => row[0] == user)?[2] ?? user, out var number) ? number
        : throw new OfflineException($"/etc/passwd has no user {user}; give the user's number");

    // Copies that an operator has left beside the files do not matter.
    private static IEnumerable<string> UsedIn(string folder) => Directory
        .EnumerateFiles(folder, "*", new EnumerationOptions { IgnoreInaccessible = true })
        .Where(static path => Path.GetFileName(path) == "db" || Path.GetExtension(path) is ".wal" or ".snap")
        .Order(StringComparer.Ordinal).Prepend(folder);

    // The user's groups are unknown, so the rights of any group but root's count.
    private static bool Allows(string path, uint user)
    {
        if (user == 0 || OperatingSystem.IsWindows() || FileOwner.Of(path) is not { } owner)
        {
            return true;
        }

        var needed = Directory.Exists(path) ? 7 : Path.GetExtension(path) == ".snap" ? 4 : 6;
        var mode = (int)File.GetUnixFileMode(path);
        var granted = owner.User == user ? mode >> 6 : mode | (owner.Group == 0 ? 0 : mode >> 3);
        return (granted & needed) == needed;
    }

    private static string NameOf(uint user) =>
        user.ToString(CultureInfo.InvariantCulture) is var number
        && Array.Find(Accounts(), row => row[2] == number) is [var name, ..] ? name : number;

    private static string[][] Accounts() => File.Exists("/etc/passwd")
        ? [.. File.ReadLines("/etc/passwd").Select(static line => line.Split(':')).Where(row => row.Length > 2)]
        : [];
}
