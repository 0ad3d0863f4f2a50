using System.Globalization;
using System.IO.Pipelines;
using Netcd.Base;
using Netcd.Peer.Connections;
using Netcd.Peer.Routes;
using Netcd.Peer.Snapshots;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Client;

/// <summary>The other side of <see cref="DatabaseRoute"/>.</summary>
internal sealed class DatabaseFetcher(PeerContext context)
{
    public const string OfferHeader = "X-Netcd-Database";

    private const string Version = "1";

    private readonly SnapshotReceiver _receiver = new(context);

    public static string TextOf(DatabaseOffer offer) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Version} {offer.Index.Value} {offer.Revision} {offer.CompactRevision} {offer.Bytes}");

    /// <inheritdoc cref="IPeerClient.FetchDatabaseAsync"/>
    public async Task<bool> FetchAsync(string peerUrl, Func<DatabaseOffer, IncomingSnapshot?> accept)
    {
        if (PeerUrl.TryParse(peerUrl) is not { } url || context.Gate.Host is not { } host)
        {
            return false;
        }

        try
        {
            using var request = PeerHttp.Request(HttpMethod.Post, url, "/members/database");
            request.Content = new ByteArrayContent([]);
            PeerHeaders.AddTo(request, host);
            using var limit = new CancellationTokenSource(PeerLimits.SnapshotStallTimeout, context.Time);
            using var response = await context.Http.SendAsync(request, limit.Token);
            if (!response.IsSuccessStatusCode || TryRead(PeerAnswers.First(response, OfferHeader)) is not { } offer
                || accept(offer) is not { } file)
            {
                return response.Headers.RetryAfter is not null;
            }

            var stream = await response.Content.ReadAsStreamAsync(CancellationToken.None);
            var pipe = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 64 << 10));
            var body = new BodyReader(pipe, context.Time, PeerLimits.SnapshotStallTimeout);
            await _receiver.WriteAsync(body, file, CancellationToken.None);
            await pipe.CompleteAsync();
        }
        catch (Exception problem) when (problem is HttpRequestException or IOException or OperationCanceledException
            or PeerRequestException or ObjectDisposedException)
        {
            // The caller finds the file incomplete.
        }

        return false;
    }

    private static DatabaseOffer? TryRead(string text) =>
        text.Split(' ') is [Version, .. var words] && words.Select(Number).ToArray()
            is [long index and >= 0, long revision and > 0, long compacted, long bytes and > 0]
            ? new DatabaseOffer(new LogIndex((ulong)index), revision, compacted, bytes)
            : null;

    private static long? Number(string word) =>
        long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var one) ? one : null;
}
