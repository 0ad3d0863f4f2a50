using Microsoft.Extensions.Logging;
using Netcd.Base;
using Netcd.State.Directory.Boot;

namespace Netcd.Simulation.Cluster;

/// <summary>Puts the log lines of a member into the trace, and fails the run at a false warning.</summary>
internal sealed class TraceLog(World world) : IMemberLog, ILogger
{
    private bool IsOn => world.Trace.IsRecording || world.Setup.IsLogging;

    public bool IsEnabled(RaftLogLevel level) => IsOn;

    public bool IsEnabled(LogLevel logLevel) => IsOn && logLevel >= LogLevel.Information;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields)
    {
        world.Trace.Note($"log: {message}{string.Concat(fields.ToArray().Select(static field => $" {field.Key}={TextOf(field.Value)}"))}");

        // Every simulated member's flag lists its own cluster: the founders, or the members at its start.
        if (message == SeparateClusterCheck.Message)
        {
            world.Fail("membership", $"a member warns falsely: {message}");
        }
    }

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        world.Trace.Note($"log: {formatter(state, exception)} {exception?.Message}");

    private static object? TextOf(object? value) => value is IEnumerable<string> list ? $"[{string.Join(", ", list)}]" : value;
}
