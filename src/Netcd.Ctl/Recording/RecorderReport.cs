using Netcd.Backup;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;

namespace Netcd.Ctl.Recording;

/// <summary>What the recorder tells its operator: log lines, progress and metrics. Thread safe.</summary>
internal sealed class RecorderReport(ProgramConsole console, TimeProvider time)
{
    // An outage is tried again every few seconds, but logged only once a minute.
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<FailureSource, long> _loggedAt = [];

    public RecorderMetrics Metrics { get; } = new();

    public void Info(string text) => Write("", text);

    public void Warn(string text) => Write("Warning: ", text);

    public ProgressBar Progress() => new(console, time, TimeSpan.FromSeconds(1));

    public void Failed(FailureSource source, string text)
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
    public void Succeeded(FailureSource source, string text)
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
            console.WriteErrorLine($"{TimeText.Of(time.GetUtcNow())}  {level}{VisibleText.Of(text)}");
        }
    }
}
