using Netcd.Base;
using Netcd.Disk;
using Netcd.Server.Jobs.KeyLimits;

namespace Netcd.Daemon.Serving;

/// <summary>
/// Reads the file of <c>--key-limits</c> at the start, and then every second. A change counts when two reads agree,
/// because half of a file that is being written could set a limit of 5 instead of 50000.
/// </summary>
internal sealed class KeyLimitReloader : IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly string _path;
    private readonly ILogger _logger;
    private readonly ITimer _timer;

    // Only one read runs at a time.
    private Reading _handled;
    private Reading _previous;

    /// <exception cref="StartException">The file cannot be used.</exception>
    public KeyLimitReloader(string path, TimeProvider time, ILogger logger)
    {
        (_path, _logger) = (path, logger);
        _handled = _previous = Read();
        Source = new KeyLimitSource(Parse(_handled, out var problem)
            ?? throw new StartException($"cannot use --key-limits={GoText.Quote(path)}: {problem}"));
        LogLoaded();
        _timer = time.CreateTimer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    public KeyLimitSource Source { get; }

    public void Dispose() => _timer.Dispose();

    private static KeyLimitRules? Parse(Reading reading, out string problem)
    {
        problem = reading.Problem;
        try
        {
            return problem.Length > 0 ? null : KeyLimitFile.Parse(reading.Bytes);
        }
        catch (FormatException bad)
        {
            problem = bad.Message;
            return null;
        }
    }

    // A script that fails may leave an empty file.
    private void LogLoaded() => DaemonLog.KeyLimitsLoaded(
        _logger, Source.Rules.All.Count > 0 ? LogLevel.Information : LogLevel.Warning, _path, Source.Rules.All.Count);

    // The next look is timed after this one, so a disk that hangs holds only one thread.
    private void Look()
    {
        var reading = Read();
        if (reading.IsLike(_previous) && !reading.IsLike(_handled))
        {
            _handled = reading;
            if (Parse(reading, out var problem) is { } rules)
            {
                (Source.Rules, Source.IsFileBad) = (rules, false);
                LogLoaded();
            }
            else
            {
                Source.IsFileBad = true;
                DaemonLog.KeyLimitsKept(_logger, _path, problem);
            }
        }

        _previous = reading;
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    private Reading Read()
    {
        try
        {
            if (SpecialFile.Is(_path) || Directory.Exists(_path))
            {
                return new Reading([], "it must be a regular file, because it is read again and again");
            }

            // The framework would fail while an editor holds a lock on the file.
            using var file = RealDisk.Instance.Open(_path, DiskOpenMode.Read);
            var bytes = new byte[Math.Min(file.Length, KeyLimitFile.BytesMax + 1)];
            return new Reading(bytes[..file.Read(0, bytes)], "");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new Reading([], FileErrors.TextOfRead(_path, problem));
        }
    }

    private sealed record Reading(byte[] Bytes, string Problem)
    {
        public bool IsLike(Reading other) => Problem == other.Problem && Bytes.AsSpan().SequenceEqual(other.Bytes);
    }
}
