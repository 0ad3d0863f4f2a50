using Netcd.Base;
using Netcd.Daemon.Logging;

namespace Netcd.Daemon.Serving;

/// <summary>Writes the member's log lines.</summary>
internal sealed class MemberLog(ZapLoggerProvider provider) : IMemberLog
{
    public bool IsEnabled(RaftLogLevel level) => LevelOf(level) >= provider.Level;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields)
    {
        if (IsEnabled(level))
        {
            var pairs = Array.ConvertAll(fields.ToArray(), static one => KeyValuePair.Create(one.Key, one.Value));
            provider.Write(LevelOf(level), "server/member", message, pairs, null);
        }
    }

    private static LogLevel LevelOf(RaftLogLevel level) => level switch
    {
        RaftLogLevel.Debug => LogLevel.Debug,
        RaftLogLevel.Information => LogLevel.Information,
        RaftLogLevel.Warning => LogLevel.Warning,
        _ => LogLevel.Error,
    };
}
