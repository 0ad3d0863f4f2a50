namespace Netcd.Daemon.Logging;

/// <summary>
/// Creates loggers that write etcd's format (zap's production JSON, or its console format), with one level for all
/// categories.
/// </summary>
internal sealed class ZapLoggerProvider(LogOutput output, bool console, TimeProvider time) : ILoggerProvider
{
    private readonly LogSampler _sampler = new(time);
    private bool _isEnding;

    /// <summary>The lowest level that is written. It may be changed at any time.</summary>
    public LogLevel Level { get; set; } = LogLevel.Information;

    /// <summary>
    /// Call this when the process is about to end because of an error. From now on, warnings are treated like critical
    /// lines: they are written whatever the level is, and also go to standard error.
    /// </summary>
    public void BeginEnd()
    {
        _isEnding = true;
        Level = Level > LogLevel.Warning ? LogLevel.Warning : Level;
    }

    /// <inheritdoc cref="LogOutput.WriteInBackground"/>
    public void WriteInBackground() => output.WriteInBackground();

    public ILogger CreateLogger(string categoryName) => new ZapLogger(this, categoryName);

    public void Write(
        LogLevel level, string caller, string message, IEnumerable<KeyValuePair<string, object?>> fields,
        Exception? exception)
    {
        var endsProcess = _isEnding || level == LogLevel.Critical;
        if (level >= Level && (endsProcess || _sampler.IsWanted(level, message)))
        {
            output.Write(
                buffer => ZapFormatter.Write(
                    buffer, console, time.GetLocalNow(), level, caller, message, fields, exception),
                endsProcess);
        }
    }

    public void Dispose() => output.Dispose();
}
