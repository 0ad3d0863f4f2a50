using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Netcd.Base;
using Netcd.Peer.Connections;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Routes;

/// <summary>Checks whether a request comes from this cluster and from a compatible release.</summary>
internal static class PeerCheck
{
    public const string Incompatible = "incompatible version";
    public const string Mismatch = "cluster ID mismatch";

    private static readonly (int Major, int Minor) Own = Parse(ServerVersion.Text) ?? default;
    private static readonly (int Major, int Minor) OwnMin = Parse(PeerHeaders.OwnMinClusterVersion) ?? default;

    /// <summary>
    /// Returns the text of a 412; null if the request is valid. The reason is logged, because the operators of both
    /// clusters look for it there.
    /// </summary>
    public static string? Refuse(HttpRequest request, IPeerHost host, ILogger logger)
    {
        // Members before 2.1 did not send their version.
        var server = Parse(First(request, PeerHeaders.ServerVersion, "2.0.0"));
        var min = Parse(First(request, PeerHeaders.MinClusterVersion, "2.0.0"));
        var isTooLow = server is not { } remote || remote.CompareTo(OwnMin) < 0;
        if (isTooLow || min is not { } needed || needed.CompareTo(Own) > 0)
        {
            var name = First(request, PeerHeaders.ServerFrom);
            var version = First(request, PeerHeaders.ServerVersion, "2.0.0");
            Tell(
                PeerLog.VersionIncompatible,
                logger,
                request,
                host,
                $"{(isTooLow ? "remote" : "local")} version is too low: remote[{name}]={version}, "
                + $"local={ServerVersion.Text}");
            return Incompatible;
        }

        var cluster = First(request, PeerHeaders.ClusterId);
        if (cluster == PeerHeaders.Hex(host.ClusterId))
        {
            return null;
        }

        Tell(PeerLog.ClusterMismatch, logger, request, host, cluster);
        return Mismatch;
    }

    // Both log lines identify each side, and end with the problem.
    private static void Tell(
        Action<ILogger, MemberId, string, string, string, string, string, string, string> line, ILogger logger,
        HttpRequest request, IPeerHost host, string problem) => line(
        logger,
        host.Id,
        PeerHeaders.Hex(host.ClusterId),
        ServerVersion.Text,
        PeerHeaders.OwnMinClusterVersion,
        First(request, PeerHeaders.ServerFrom),
        First(request, PeerHeaders.ServerVersion),
        First(request, PeerHeaders.MinClusterVersion),
        problem);

    public static string First(HttpRequest request, string name, string otherwise = "") =>
        request.Headers.TryGetValue(name, out var values) && values.Count > 0 && values[0] is { Length: > 0 } value
            ? value
            : otherwise;

    // Null if the version is invalid.
    private static (int Major, int Minor)? Parse(string version)
    {
        var parts = version.Split('.', 3);
        return parts.Length == 3
            && int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var major)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var minor)
            && parts[2].Length > 0 && char.IsAsciiDigit(parts[2][0])
            ? (major, minor)
            : null;
    }
}
