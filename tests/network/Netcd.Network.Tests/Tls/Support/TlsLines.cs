using Microsoft.Extensions.Logging;

namespace Netcd.Tls.Tests.Support;

/// <summary>Collects log lines with their fields. Not thread safe.</summary>
internal sealed class TlsLines : List<string>, ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var fields = state as IEnumerable<KeyValuePair<string, object?>> ?? [];
        Add($"{formatter(state, exception)} {string.Join(' ', fields.Select(one => $"{one.Key}={one.Value}"))}");
    }
}
