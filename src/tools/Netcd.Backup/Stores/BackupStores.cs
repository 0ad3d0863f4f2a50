using Netcd.Backup.Format;
using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Backup.Stores;

/// <summary>Chooses the store for a directory or an <c>s3://</c> URL.</summary>
public static class BackupStores
{
    private const string S3Scheme = "s3://";
    private const int ReadAttemptsMax = 3;

    /// <summary>Whether a location names a continuous backup, and not a data directory or a file.</summary>
    public static bool IsBackup(string location) =>
        IsUrl(location) || RealDisk.Instance.FileExists($"{Full(location)}/{BackupHead.FileName}")
        || (RealDisk.Instance.DirectoryExists(Full(location))
            && RealDisk.Instance.List(Full(location)).Any(FileNames.IsTimelineFolder));

    /// <summary>
    /// Returns a location without a user and a password. The name of a directory or a prefix may have any character,
    /// but that of a bucket has no colon and no at sign.
    /// </summary>
    public static string Shown(string location) => location.Split("://", 2) is [_, var rest] && IsUrl(location)
        && rest.Contains('@') && rest.Split('/')[0].AsSpan().ContainsAny(':', '@')
            ? EndpointSecrets.Remove(location)
            : location;

    /// <exception cref="BackupException">The location is not valid.</exception>
    public static IBackupStore Open(string location)
    {
        if (Shown(location) is var shown && shown != location)
        {
            throw new BackupException(
                $"{shown} was given with a user: write s3://BUCKET/PREFIX, and use the variables of AWS");
        }

        if (location.StartsWith(S3Scheme, StringComparison.OrdinalIgnoreCase))
        {
            var parts = location[S3Scheme.Length..].Split('/', 2);
            return parts[0].Length > 0
                ? S3Store.Open(location, parts[0], parts.Length > 1 ? parts[1].Trim('/') : "")
                : throw new BackupException($"{location} names no bucket: write s3://BUCKET/PREFIX");
        }

        if (location.StartsWith("~/", StringComparison.Ordinal))
        {
            throw new BackupException($"the shell has not expanded {location}: write $HOME instead of ~");
        }

        return IsUrl(location)
            ? throw new BackupException($"{location} is neither a directory nor s3://BUCKET/PREFIX")
            : new DirectoryStore(RealDisk.Instance, Full(location), location);
    }

    /// <summary>Reads a whole file.</summary>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="DamagedFileException">The file is longer than the limit.</exception>
    public static async Task<ReadOnlyMemory<byte>> ReadAsync(
        this IBackupStore store, StoredFile file, long bytesMax, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await ReadOnceAsync(store, file, bytesMax, cancellation);
            }
            catch (ReplacedFileException) when (attempt < ReadAttemptsMax)
            {
                // A running writer keeps replacing the head.
            }
        }
    }

    private static async Task<ReadOnlyMemory<byte>> ReadOnceAsync(
        IBackupStore store, StoredFile file, long bytesMax, CancellationToken cancellation)
    {
        await using var source = await store.OpenAsync(file.Name, cancellation);
        var content = new byte[Math.Min(file.Bytes, bytesMax) + 1];
        var length = 0;
        while (await source.ReadAsync(content.AsMemory(length), cancellation) is var count and > 0)
        {
            length += count;
            if (length > bytesMax)
            {
                throw new DamagedFileException(file.Name, $"is longer than {bytesMax} bytes");
            }

            if (length == content.Length)
            {
                Array.Resize(ref content, (int)Math.Min(length * 2L, bytesMax + 1));
            }
        }

        return content.AsMemory(0, length);
    }

    private static bool IsUrl(string location) =>
        location.StartsWith("s3:", StringComparison.OrdinalIgnoreCase)
        || (location.IndexOf("://", StringComparison.Ordinal) is > 0 and var end
            && location[..end].All(char.IsAsciiLetterOrDigit));

    private static string Full(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(SystemPath.Of(path)));
}
