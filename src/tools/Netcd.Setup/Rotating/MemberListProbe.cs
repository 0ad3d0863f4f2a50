using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Netcd.Setup.Issuing;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Rotating;

/// <summary>Asks one member for the member list. Only an answer under one of the folder's CAs counts.</summary>
internal sealed class MemberListProbe(ClusterFolder folder, MemberHost member)
{
    private const int ListBytesMax = 1 << 20;

    public MemberHost Member => member;

    /// <summary>Null if the member has not answered.</summary>
    public JoinedMember[]? List { get; private set; }

    /// <summary>Whether its certificate is of a CA that another copy of the folder has made.</summary>
    public bool HasNewerCa { get; private set; }

    /// <summary>Whether its certificate is of any CA that the folder lacks.</summary>
    public bool HasOtherCa { get; private set; }

    public async Task RunAsync(CancellationToken cancellation)
    {
        // The peer port needs neither a login nor a quorum, but a firewall may leave only the client port open.
        foreach (var side in new[] { Issuer.ForPeers, Issuer.ForClients })
        {
            foreach (var generation in folder.Plan.Trusted)
            {
                List ??= await AskAsync(side, generation, cancellation);
            }
        }
    }

    private static JoinedMember Parse(JsonElement row) => new(
        ulong.Parse(
            (row.TryGetProperty("id", out var id) ? id : row.GetProperty("ID")).ToString(),
            CultureInfo.InvariantCulture),
        row.TryGetProperty("name", out var name) ? name.ToString() : "",
        [.. row.GetProperty("peerURLs").EnumerateArray().Select(static one => one.ToString())]);

    private async Task<JoinedMember[]?> AskAsync(string side, int generation, CancellationToken cancellation)
    {
        var (plan, isPeer) = (folder.Plan, side == Issuer.ForPeers);
        var issuer = folder.IssuerOf(plan with { Generation = generation, Rotation = RotationStep.None });
        if (issuer.AuthorityOf(side, generation).Certificate.NotAfter <= folder.Now)
        {
            return null;
        }

        var known = Array.ConvertAll(plan.Trusted, one => issuer.AuthorityOf(side, one));
        var pair = Encoding.ASCII.GetString(issuer.Issue(side, $"member {member.Name}", [], hasCommonName: isPeer));
        using var own = X509Certificate2.CreateFromPem(pair, pair);
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            SslOptions = PortProbe.Options(member, own, shown => Accepts(shown, side, known)),
        };
        using var http = new HttpClient(handler)
        {
            Timeout = PortProbe.TimeLimit,
            MaxResponseContentBufferSize = ListBytesMax,
        };
        try
        {
            using var body = new StringContent("{}");
            using var answer = await (isPeer
                ? http.GetAsync(new Uri($"{plan.PeerUrl(member)}/members"), cancellation)
                : http.PostAsync(new Uri($"{plan.ClientUrl(member)}/v3/cluster/member/list"), body, cancellation));
            using var json = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(cancellation));
            var rows = isPeer ? json.RootElement : json.RootElement.GetProperty("members");
            return rows.GetArrayLength() > 0 ? [.. rows.EnumerateArray().Select(Parse)] : null;
        }
        catch (Exception problem) when (!cancellation.IsCancellationRequested
            && problem is HttpRequestException or OperationCanceledException or JsonException or FormatException
                or InvalidOperationException or KeyNotFoundException or OverflowException)
        {
            return null;
        }
    }

    private bool Accepts(X509Certificate shown, string side, Authority[] known)
    {
        if (PortProbe.IsIssuedBy(known, shown.GetRawCertData()))
        {
            return true;
        }

        HasOtherCa = true;
        HasNewerCa |= shown.Issuer.Split($"{folder.Plan.Token} {side} CA ") is [_, var number]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var generation)
            && generation >= folder.Plan.Generation;
        return false;
    }
}
