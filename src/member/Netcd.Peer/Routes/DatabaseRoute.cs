using Microsoft.AspNetCore.Http;
using Netcd.Base;
using Netcd.Peer.Client;
using Netcd.Peer.Connections;
using Netcd.Peer.Snapshots;
using Netcd.Server.Loops.Peers;
using Netcd.Store.Readers;

namespace Netcd.Peer.Routes;

/// <summary>POST /members/database: an image of this member's database, for one member at a time.</summary>
internal sealed class DatabaseRoute(PeerContext context)
{
    private int _isBusy;

    public async Task HandleAsync(HttpContext http, IPeerService service)
    {
        if (http.Request.Method != HttpMethods.Post)
        {
            await Answers.MethodNotAllowedAsync(http, HttpMethods.Post);
        }
        else if (PeerCheck.First(http.Request, PeerHeaders.ClusterId) != PeerHeaders.Hex(service.ClusterId)
            || !PeerHeaders.TryParseId(PeerCheck.First(http.Request, PeerHeaders.ServerFrom), out var receiver))
        {
            await Answers.ErrorAsync(http, 412, PeerCheck.Mismatch);
        }
        else if (Interlocked.Exchange(ref _isBusy, 1) == 1)
        {
            http.Response.Headers.RetryAfter = "1";
            await Answers.ErrorAsync(http, 503, "another member is fetching the database");
        }
        else
        {
            try
            {
                await SendAsync(http, service, receiver);
            }
            finally
            {
                Volatile.Write(ref _isBusy, 0);
            }
        }
    }

    private async Task SendAsync(HttpContext http, IPeerService service, MemberId receiver)
    {
        if (await service.OpenDatabaseAsync(receiver) is not var (image, offer))
        {
            await Answers.ErrorAsync(http, 503, "this member has no database for the sender");
            return;
        }

        using var held = image;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        using var watch = new StalledTransferMonitor(limit, context.Time);
        http.Response.Headers[DatabaseFetcher.OfferHeader] = DatabaseFetcher.TextOf(offer);
        http.Response.ContentType = "application/octet-stream";
        http.Response.ContentLength = offer.Bytes;
        try
        {
            await ImageWriter.WriteAsync(image, http.Response.Body, watch, context.Time, limit.Token);
        }
        catch (Exception problem) when (problem is CorruptionException or ReaderEndedException)
        {
            // The image has reported its damage.
            http.Abort();
        }
    }
}
