using Netcd.Backup;
using Netcd.Base;

namespace Netcd.Recording;

/// <summary>What the recorder tells its operator: log lines, progress and metrics. Thread safe.</summary>
public sealed class RecorderReport(Action<string> writeLine, TimeProvider time)
{
    // An outage is tried again every few seconds, but logged only once a minute.
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<FailureSource, long> _loggedAt = [];

    public RecorderMetrics Metrics { get; } = new();

    /// <summary>Begins to show the progress of a long step; null if nothing is shown.</summary>
    public Func<IWorkProgress?> Progress { get; init; } = static () => null;

    public void Info(string text) => Write("", text);

    public void Warn(string text) => Write("Warning: ", text);

    internal void Failed(FailureSource source, string text)
    {
        Metrics.CountFailure(source);
        lock (_lock)
        {
            if (!_loggedAt.TryGetValue(source, out var logged) || time.GetElapsedTime(logged) >= RepeatAfter)
            {
                _loggedAt[source] = time.GetTimestamp();
                Warn($"{text}. Trying again");
            }
        }
    }

    /// <summary>Logs the text if the last attempt had failed.</summary>
    internal void Succeeded(FailureSource source, string text)
    {
        lock (_lock)
        {
            if (_loggedAt.Remove(source))
            {
                Info(text);
            }
        }
    }

    private void Write(string level, string text)
    {
        lock (_lock)
        {
            writeLine($"{TimeText.Of(time.GetUtcNow())}  {level}{VisibleText.Of(text)}");
        }
    }
}
