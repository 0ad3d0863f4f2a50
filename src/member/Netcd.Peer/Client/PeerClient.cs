using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Base;
using Netcd.Peer.Connections;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine;
using Netcd.Store.Mvcc;

namespace Netcd.Peer.Client;

/// <summary>
/// Sends single requests to other members (server/etcdserver/cluster_util.go, server/lease/leasehttp, corrupt.go).
/// </summary>
internal sealed class PeerClient(PeerHttp http) : IPeerClient
{
    /// <summary>Null for a client without a member.</summary>
    public DatabaseFetcher? Fetcher { get; init; }

    public Task<bool> FetchDatabaseAsync(string peerUrl, Func<DatabaseOffer, IncomingSnapshot?> accept) =>
        Fetcher?.FetchAsync(peerUrl, accept) ?? Task.FromResult(false);

    public async Task<RemoteCluster?> MembersAsync(string peerUrl, CancellationToken cancellation)
    {
        var answer = await AskAsync(HttpMethod.Get, peerUrl, "/members", null, PeerLimits.AnswerBytesMax, cancellation);
        return answer is { Status: 200 } && PeerHeaders.TryParseId(answer.ClusterId, out var cluster)
            && MembersJson.TryRead(answer.Body) is { } members
            ? new RemoteCluster(cluster.Value, members)
            : null;
    }

    public async Task<PeerVersions?> VersionAsync(string peerUrl, CancellationToken cancellation)
    {
        var answer = await AskAsync(HttpMethod.Get, peerUrl, "/version", null, PeerLimits.AnswerBytesMax, cancellation);
        if (answer is not { Status: 200 })
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(answer.Body);
            var root = document.RootElement;
            return new PeerVersions(
                root.GetProperty("etcdserver").GetString() ?? "",
                root.GetProperty("etcdcluster").GetString() ?? "",
                root.TryGetProperty("storage", out var storage)
                    ? storage.GetString() ?? PeerVersions.UnknownStorage
                    : PeerVersions.UnknownStorage);
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException
            or KeyNotFoundException)
        {
            return null;
        }
    }

    // Both programs report the same version. But Go's router redirects to the path with a slash at its end, which netcd
    // has never done.
    public async Task<bool?> IsNetcdAsync(string peerUrl, CancellationToken cancellation)
    {
        var answer = await AskAsync(
            HttpMethod.Get, peerUrl, "/members/promote", null, PeerLimits.ErrorBytesMax, cancellation);
        return answer?.Status switch
        {
            404 => true,
            >= 300 and < 400 => false,
            _ => null,
        };
    }

    public async Task<bool?> AcceptsCountedLearnersAsync(string peerUrl, CancellationToken cancellation)
    {
        var answer = await AskAsync(
            HttpMethod.Get, peerUrl, "/members/counted-learners", null, PeerLimits.ErrorBytesMax, cancellation);
        return answer is { Status: 200 or 404 } ? answer.Status == 200 : null;
    }

    public async Task<DefragmentState?> DefragmentStateAsync(
        string peerUrl, MemberId id, CancellationToken cancellation)
    {
        var answer = await AskAsync(
            HttpMethod.Get, peerUrl, "/members/defragmentation", null, PeerLimits.ErrorBytesMax, cancellation);
        return answer?.Status switch
        {
            // etcd, and builds of netcd without this route, never defragment by themselves while they serve.
            404 => DefragmentState.Idle,
            200 => DefragmentText.TryRead(answer.Text, id),
            _ => null,
        };
    }

    public async Task<LeaderStanding?> LeaderStandingAsync(string peerUrl, MemberId id, CancellationToken cancellation)
    {
        var answer = await AskAsync(
            HttpMethod.Get, peerUrl, "/members/leader-priority", null, PeerLimits.ErrorBytesMax, cancellation);
        return answer?.Status switch
        {
            404 => default(LeaderStanding),
            200 => StandingText.TryRead(answer.Text, id),
            _ => null,
        };
    }

    public async Task<bool?> IsDowngradeEnabledAsync(string peerUrl, CancellationToken cancellation)
    {
        var answer = await AskAsync(
            HttpMethod.Get, peerUrl, "/downgrade/enabled", null, PeerLimits.ErrorBytesMax, cancellation);
        return answer?.Status switch
        {
            // Members before 3.5 do not support downgrades.
            404 => false,
            200 when bool.TryParse(answer.Text, out var isEnabled) => isEnabled,
            _ => null,
        };
    }

    public async Task<PeerLeaseRenewal> RenewLeaseAsync(string peerUrl, LeaseId lease, CancellationToken cancellation)
    {
        var answer = await AskAsync(
            HttpMethod.Post, peerUrl, "/leases", Protobuf(LeaseMessages.RenewalRequest(lease)),
            PeerLimits.ErrorBytesMax,
            cancellation);
        return answer is { Status: 200 } && LeaseMessages.TryReadRenewed(answer.Body, lease) is { } ttl
            ? new PeerLeaseRenewal(Refusal.None, ttl)
            : new PeerLeaseRenewal(LeaseRefusal(answer), 0);
    }

    public async Task<PeerLeaseTimes> LeaseTimesAsync(
        string peerUrl, LeaseId lease, bool withKeys, CancellationToken cancellation)
    {
        var answer = await AskAsync(
            HttpMethod.Post, peerUrl, "/leases/internal", Protobuf(LeaseMessages.TimesRequest(lease, withKeys)),
            PeerLimits.LeaseAnswerBytesMax, cancellation);
        return answer is { Status: 200 } && LeaseMessages.TryReadTimes(answer.Body, lease) is { } times
            ? times
            : new PeerLeaseTimes(LeaseRefusal(answer), 0, 0, []);
    }

    public async Task<MemberChange> PromoteAsync(
        string peerUrl, MemberId learner, string? token, CancellationToken cancellation)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"/members/promote/{learner.Value}");
        var answer = await AskAsync(
            HttpMethod.Post, peerUrl, path, null, PeerLimits.AnswerBytesMax, cancellation, token: token);
        if (answer is { Status: 200 } && MembersJson.TryRead(answer.Body) is { } members)
        {
            return new MemberChange(Refusal.None, null, members);
        }

        return MemberChange.Refused(answer?.Status switch
        {
            404 => Refusal.MemberNotFound,
            412 when answer.Text.Contains("which is in sync with leader", StringComparison.Ordinal) =>
                Refusal.LearnerNotReady,
            412 when answer.Text.Contains("can only promote a learner member", StringComparison.Ordinal) =>
                Refusal.MemberNotLearner,
            null or 408 => Refusal.Timeout,
            _ => Refusal.NoLeader,
        });
    }

    public Task<PeerHash> HashAsync(string peerUrl, ulong clusterId, long revision, CancellationToken cancellation) =>
        HashAsync(peerUrl, clusterId, HashJson.Request(revision), cancellation);

    public Task<PeerHash> StoredHashAsync(
        string peerUrl, ulong clusterId, long revision, CancellationToken cancellation) =>
        HashAsync(peerUrl, clusterId, HashJson.StoredRequest(revision), cancellation);

    private async Task<PeerHash> HashAsync(
        string peerUrl, ulong clusterId, byte[] request, CancellationToken cancellation)
    {
        var content = PeerHttp.Content(request, "application/json");
        var answer = await AskAsync(
            HttpMethod.Get, peerUrl, "/members/hashkv", content, PeerLimits.AnswerBytesMax, cancellation, clusterId);
        if (answer is { Status: 200 } && HashJson.TryRead(answer.Body) is { } hash)
        {
            return hash;
        }

        var refusal = answer?.Status switch
        {
            400 when answer.Text.Contains("has been compacted", StringComparison.Ordinal) => Refusal.Compacted,
            400 when answer.Text.Contains("is a future revision", StringComparison.Ordinal) => Refusal.FutureRevision,
            412 => Refusal.ClusterIdMismatch,
            _ => Refusal.Timeout,
        };
        return new PeerHash(refusal, MemberId.None, default(KeyValueHash), 0);
    }

    private static ByteArrayContent Protobuf(byte[] body) => PeerHttp.Content(body, "application/protobuf");

    // Only the texts distinguish the two errors of an etcd lessor that is not primary.
    private static Refusal LeaseRefusal(PeerAnswer? answer) => answer?.Status switch
    {
        null or 408 => Refusal.Timeout,
        404 when answer.Text.Contains("lease not found", StringComparison.Ordinal) => Refusal.LeaseNotFound,
        _ when answer.Text.Contains("not a primary lessor", StringComparison.Ordinal) => Refusal.NotPrimaryLessor,
        _ => Refusal.NoLeader,
    };

    // Null if there was no complete answer within the limit.
    private async Task<PeerAnswer?> AskAsync(
        HttpMethod method, string peerUrl, string path, HttpContent? content, int bytesMax,
        CancellationToken cancellation, ulong? clusterId = null, string? token = null)
    {
        if (PeerUrl.TryParse(peerUrl) is not { } url)
        {
            content?.Dispose();
            return null;
        }

        try
        {
            using var request = PeerHttp.Request(method, url, path);
            request.Content = content ?? (method == HttpMethod.Post ? new ByteArrayContent([]) : null);
            if (clusterId is { } id)
            {
                request.Headers.TryAddWithoutValidation(PeerHeaders.ClusterId, PeerHeaders.Hex(id));
            }

            if (token is not null)
            {
                request.Headers.TryAddWithoutValidation("Authorization", token);
            }

            using var response = await http.SendAsync(request, cancellation);
            var body = await PeerHttp.ReadBodyAsync(response.Content, bytesMax, cancellation);
            return body is null
                ? null
                : new PeerAnswer(
                    (int)response.StatusCode, PeerAnswers.First(response, PeerHeaders.ClusterId), body);
        }
        catch (Exception error) when (!(error is OperationCanceledException && cancellation.IsCancellationRequested))
        {
            // Neither a peer nor its URL may cause an exception in the caller, which would stop the member.
            return null;
        }
    }

    private sealed record PeerAnswer(int Status, string ClusterId, byte[] Body)
    {
        public string Text => Encoding.UTF8.GetString(Body).Trim();
    }
}
