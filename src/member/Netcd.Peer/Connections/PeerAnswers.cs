using System.Text;

namespace Netcd.Peer.Connections;

/// <summary>Answers of peers that reject raft's requests (rafthttp's checkPostResponse).</summary>
internal static class PeerAnswers
{
    /// <summary>Returns the body as text without its line end, cut off if it is too long.</summary>
    public static async Task<string> ReadTextAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var body = await PeerHttp.ReadBodyAsync(response.Content, PeerLimits.ErrorBytesMax, cancellation);
        return body is null ? "" : Encoding.UTF8.GetString(body).TrimEnd('\n');
    }

    /// <summary>Returns the reason, and notifies this member if it was removed from the cluster.</summary>
    public static string Explain(PeerContext context, PeerLink peer, HttpResponseMessage response, string text)
    {
        switch ((int)response.StatusCode)
        {
            case 403:
                peer.OnRemovalClaimed();
                return "the member has been permanently removed from the cluster";
            case 412:
                PeerLog.RequestIgnored(
                    context.Logger, peer.Id, text, First(response, PeerHeaders.ServerVersion),
                    First(response, PeerHeaders.ClusterId));
                return text;
            case var status:
                return $"unexpected http status {status} while posting to \"{response.RequestMessage?.RequestUri}\"";
        }
    }

    public static string First(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? values.First() : "";
}
