using System.Runtime.CompilerServices;

namespace Netcd.Raft;

/// <summary>Text of a log line, built only if the line is logged. Member ids are printed in hex, as in etcd.</summary>
[InterpolatedStringHandler]
internal ref struct RaftLogText
{
    private DefaultInterpolatedStringHandler _handler;

    public RaftLogText(
        int literalLength, int formattedCount, RaftLogLines writer, RaftLogLevel level, out bool enabled)
    {
        enabled = writer.IsEnabled(level);
        _handler = enabled ? new DefaultInterpolatedStringHandler(literalLength, formattedCount) : default;
    }

    public void AppendLiteral(string value) => _handler.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => _handler.AppendFormatted(value);

    public override string ToString() => _handler.ToStringAndClear();
}
