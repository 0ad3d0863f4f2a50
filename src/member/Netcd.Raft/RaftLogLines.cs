using System.Runtime.CompilerServices;

namespace Netcd.Raft;

/// <summary>Writes log lines, and builds their texts only if they are logged.</summary>
internal sealed class RaftLogLines(IMemberLog? logger)
{
    public void Write(
        RaftLogLevel level,
        [InterpolatedStringHandlerArgument("", nameof(level))] ref RaftLogText text)
    {
        if (IsEnabled(level))
        {
            logger!.Log(level, text.ToString());
        }
    }

    public bool IsEnabled(RaftLogLevel level) => logger is not null && logger.IsEnabled(level);
}
