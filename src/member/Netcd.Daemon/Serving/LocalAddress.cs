using System.Net;

namespace Netcd.Daemon.Serving;

/// <summary>
/// The local address for connections to peers if the feature gate <c>SetMemberLocalAddr</c> is on: the first advertised
/// URL whose host is an IP address and not a loopback address. Upstream (3.6): InferLocalAddr in
/// server/embed/config.go.
/// </summary>
internal static class LocalAddress
{
    /// <summary>Returns null if the system should choose the address.</summary>
    public static IPAddress? Of(DaemonOptions options, ILogger logger)
    {
        if (!options.Gates["SetMemberLocalAddr"])
        {
            return null;
        }

        string[] urls = [.. options.AdvertisePeerUrls.Select(url => url.Text)];
        DaemonLog.SearchingLocalAddress(logger, urls);
        foreach (var url in options.AdvertisePeerUrls)
        {
            if (GoUrl.TryParse(url.Text, out var parsed)
                && IPAddress.TryParse(parsed.Host.Trim('[', ']'), out var address)
                && !IPAddress.IsLoopback(address)
                && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any))
            {
                DaemonLog.SettingLocalAddress(logger, address.ToString());
                return address;
            }
        }

        DaemonLog.NoLocalAddress(logger, urls);
        return null;
    }
}
