using Microsoft.Extensions.Logging;

namespace Netcd.Extensions.Hosting;

/// <summary>The log lines of an election.</summary>
internal static partial class LeaderLog
{
    [LoggerMessage(1, LogLevel.Information, "This instance leads {Election}")]
    public static partial void Won(ILogger logger, string election);

    [LoggerMessage(2, LogLevel.Warning, "This instance has given up {Election}: its lease or its key may be gone")]
    public static partial void Lost(ILogger logger, string election);

    [LoggerMessage(3, LogLevel.Error, "The work of the leader of {Election} has failed")]
    public static partial void WorkFailed(ILogger logger, string election, Exception problem);

    [LoggerMessage(4, LogLevel.Warning, "Cannot campaign in {Election}, and will try again: {Reason}")]
    public static partial void CampaignFailed(ILogger logger, string election, string reason);
}
