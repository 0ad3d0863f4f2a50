using System.Net.Sockets;
using Netcd.Client.Endpoints;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Finds out what listens on a port that does not answer like the client port of etcd.</summary>
internal static class PortIdentity
{
    public static readonly ProbeFailure OnlyMetrics =
        new(FailureKind.WrongPort, "this port serves metrics, but no gRPC");

    public static readonly ProbeFailure NoPages = new(FailureKind.NotEtcd, "a web server answers with HTTP status 404");

    public static readonly ProbeFailure Quarantined =
        new(FailureKind.Other, "the member is in quarantine, because its database is damaged");

    /// <summary>Returns what is wrong with the port; null if that cannot be told.</summary>
    /// <param name="endpoint">The port.</param>
    /// <param name="web">The connection to it.</param>
    /// <param name="metrics">Its answer to a request for the metrics.</param>
    /// <param name="examination">The examination.</param>
    public static async Task<ProbeFailure?> FindAsync(
        string endpoint, WebLine web, (WebPage? Page, ProbeFailure? Failure) metrics, Examination examination)
    {
        var deadline = examination.Clock.Halfway;
        if (metrics.Page is not { Status: not 400 } page)
        {
            if (metrics.Failure is null or { Kind: FailureKind.Other or FailureKind.NotEtcd } && web.Certificate is null
                && await TryOtherSchemeAsync(endpoint, examination) is { } mismatch)
            {
                return mismatch;
            }

            return metrics.Page is { } refusal ? Foreign(refusal) : metrics.Failure;
        }

        if (await web.GetAsync("/members", deadline) is ({ ClusterId.Length: > 0 }, _))
        {
            return new ProbeFailure(FailureKind.WrongPort, "this is the port for peers");
        }

        if (page.Body.Contains("\n" + MetricNames.HasLeader, StringComparison.Ordinal))
        {
            return OnlyMetrics;
        }

        // A load balancer without a working member answers like this.
        return page.Status is >= 502 and <= 504
            ? new ProbeFailure(FailureKind.Other, $"a proxy answers with HTTP status {page.Status}")
            : Foreign(page);
    }

    /// <summary>Whether the TCP handshake succeeds, which it does even if the program takes no connections.</summary>
    public static async Task<bool> ConnectsAsync(string endpoint, CancellationToken deadline)
    {
        try
        {
            var url = WebAddress.Of(endpoint, hasTls: false, "/");
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(url.IdnHost, url.Port, deadline);
            return true;
        }
        catch (Exception problem) when (Failures.IsExpected(problem) || problem is ArgumentException)
        {
            return false;
        }
    }

    private static ProbeFailure Foreign(WebPage page) => Failures.Make(
        FailureKind.NotEtcd,
        $"a web server answers with HTTP status {page.Status}"
        + (page.Headers.Server.Count > 0 ? $", and calls itself {page.Headers.Server}" : ""));

    /// <summary>Returns the mismatch if the port answers with the other of http and https; else null.</summary>
    public static async Task<ProbeFailure?> TryOtherSchemeAsync(string endpoint, Examination examination)
    {
        var usesTls = examination.UsesTls(endpoint);
        var url = (usesTls ? "http://" : "https://") + EndpointText.Address(endpoint);
        using var other = new WebLine(url, examination, trustsAll: true);
        var (page, _) = await other.GetAsync("/version", examination.Clock.Halfway);
        return other.Certificate is not null ? new(FailureKind.NeedsTls, "the server expects a TLS handshake")
            : page is { Status: not 400 } ? new(FailureKind.HasNoTls, "the server answers without TLS")
            : null;
    }
}
