using Microsoft.Extensions.Logging;

namespace Netcd.Aspire.Hosting;

/// <summary>What the dashboard shows as the console of a cluster in the AppHost.</summary>
internal static partial class HostingLog
{
    [LoggerMessage(1, LogLevel.Information, "{Line}")]
    public static partial void MemberSaid(ILogger logger, string line);

    [LoggerMessage(2, LogLevel.Error, "The cluster did not start")]
    public static partial void StartFailed(ILogger logger, Exception problem);
}
