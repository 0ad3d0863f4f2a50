using System.Globalization;
using System.IO.Compression;
using Netcd.Disk;

namespace Netcd.Daemon.Logging;

/// <summary>
/// The old files next to a log file, whose names contain the time of their rotation. Upstream:
/// gopkg.in/natefinch/lumberjack.
/// </summary>
internal sealed class OldLogFiles(string path, LogRotation rotation)
{
    private const string TimeFormat = "yyyy-MM-dd'T'HH-mm-ss.fff";
    private const string Compressed = ".gz";

    private readonly string _directory = Path.GetDirectoryName(path) ?? "/";
    private readonly string _stem = $"{Path.GetFileNameWithoutExtension(path)}-";
    private readonly string _extension = Path.GetExtension(path);

    public string NameAt(DateTimeOffset time) => Path.Combine(
        _directory, $"{_stem}{time.ToString(TimeFormat, CultureInfo.InvariantCulture)}{_extension}");

    /// <summary>
    /// Deletes old files beyond the configured number or age, and compresses the others if this is configured.
    /// </summary>
    public void Tidy(DateTimeOffset now)
    {
        var old = new List<(string Path, DateTime Time)>();
        foreach (var found in Directory.EnumerateFiles(_directory))
        {
            if (TryReadTime(Path.GetFileName(found), out var time))
            {
                old.Add((found, time));
            }
        }

        foreach (var (index, moment) in old.GroupBy(static file => file.Time)
            .OrderByDescending(static moment => moment.Key).Index())
        {
            var isTooMany = rotation.MaxBackups > 0 && index >= rotation.MaxBackups;
            var isTooOld = rotation.MaxAge > 0 && (now.DateTime - moment.Key).TotalDays > rotation.MaxAge;
            foreach (var (file, _) in moment)
            {
                if (isTooMany || isTooOld)
                {
                    File.Delete(file);
                }
                else if (rotation.Compress && !file.EndsWith(Compressed, StringComparison.Ordinal))
                {
                    Compress(file);
                }
            }
        }
    }

    // Overwrites the result of a compression that was interrupted.
    private static void Compress(string path)
    {
        var target = $"{path}{Compressed}";
        var mode = File.GetUnixFileMode(path);
        using (var source = File.OpenRead(path))
        using (var file = new FileStream(target, new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = mode,
        }))
        using (var compression = new GZipStream(file, CompressionLevel.Fastest))
        {
            source.CopyTo(compression);
        }

        File.SetUnixFileMode(target, mode); // The umask may have removed permissions.
        FileOwner.Of(path)?.TryGive(target);
        File.Delete(path);
    }

    private bool TryReadTime(string name, out DateTime time)
    {
        time = default;
        name = name.EndsWith(Compressed, StringComparison.Ordinal) ? name[..^Compressed.Length] : name;
        return name.Length > _stem.Length + _extension.Length
            && name.StartsWith(_stem, StringComparison.Ordinal)
            && name.EndsWith(_extension, StringComparison.Ordinal)
            && DateTime.TryParseExact(
                name.AsSpan(_stem.Length, name.Length - _stem.Length - _extension.Length),
                TimeFormat,
                CultureInfo.InvariantCulture,
                DateTimeStyles.None,
                out time);
    }
}
