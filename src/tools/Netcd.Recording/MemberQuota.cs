using System.Globalization;
using Netcd.Live;

namespace Netcd.Recording;

/// <summary>Reads a member's quota from its metrics. Before etcd 3.6, its status does not have it.</summary>
internal static class MemberQuota
{
    private const string Metric = "etcd_server_quota_backend_bytes ";

    /// <summary>Returns 0 if the endpoint does not serve it.</summary>
    public static async Task<long> ReadAsync(EndpointPages pages, CancellationToken cancellation) =>
        (await pages.TryReadAsync("/metrics", cancellation))?.Split('\n')
            .FirstOrDefault(static line => line.StartsWith(Metric, StringComparison.Ordinal)) is { } sample
        && double.TryParse(sample.AsSpan(Metric.Length), CultureInfo.InvariantCulture, out var bytes) && bytes > 0
            ? (long)bytes
            : 0;
}
