using System.Diagnostics;
using System.Net.Security;
using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Infrastructure;

/// <summary>The v3 calls that tests need, as simple methods with generated messages.</summary>
/// <param name="url">The URL of the member.</param>
/// <param name="tls">The TLS settings; null for plaintext.</param>
/// <param name="timeLimit">The timeout of each call.</param>
/// <param name="insists">
/// Whether to repeat a call after an error that <see cref="Transient"/> excuses. Not for tests that count the results of calls.
/// </param>
internal sealed class V3Client(
    string url, SslClientAuthenticationOptions? tls = null, TimeSpan? timeLimit = null, bool insists = true)
    : IDisposable
{
    private static readonly TimeSpan PauseWithoutLeader = TimeSpan.FromMilliseconds(50);

    // A member ends a call in time, unless it accepts connections but does not serve yet.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // For calls that must be answered. The timeout is long enough for a busy machine.
    private CallOptions Limited { get; } = new() { Timeout = timeLimit ?? TimeSpan.FromSeconds(90) };

    public GrpcChannel Channel { get; } = new(new Uri(url), tls);

    /// <summary>Whether a call may now be repeated if the member has no leader or times out.</summary>
    public bool MayRepeat => insists && Transient.IsExcusedAt(url);

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    /// <summary>The end of the range of keys with a prefix.</summary>
    public static ByteString PrefixEnd(string prefix)
    {
        var end = Bytes(prefix).ToByteArray();
        end[^1]++;
        return ByteString.CopyFrom(end);
    }

    public Task<RangeResponse> RangeAsync(RangeRequest request) =>
        CallAsync("/etcdserverpb.KV/Range", request, RangeResponse.Parser);

    public Task<RangeResponse> EverythingAsync(long revision = 0) =>
        RangeAsync(new RangeRequest
        {
            Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0), Revision = revision,
        });

    public Task<PutResponse> PutAsync(string key, string value, long lease = 0) =>
        PutAsync(new PutRequest { Key = Bytes(key), Value = Bytes(value), Lease = lease });

    public Task<PutResponse> PutAsync(PutRequest request) =>
        CallAsync("/etcdserverpb.KV/Put", request, PutResponse.Parser);

    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request) =>
        CallAsync("/etcdserverpb.KV/DeleteRange", request, DeleteRangeResponse.Parser);

    public Task<DeleteRangeResponse> DeleteAsync(string key) => DeleteAsync(new DeleteRangeRequest { Key = Bytes(key) });

    public Task<TxnResponse> TxnAsync(TxnRequest request) =>
        CallAsync("/etcdserverpb.KV/Txn", request, TxnResponse.Parser);

    public Task<CompactionResponse> CompactAsync(long revision, bool physical = false) =>
        CallAsync(
            "/etcdserverpb.KV/Compact",
            new CompactionRequest { Revision = revision, Physical = physical },
            CompactionResponse.Parser);

    public Task<LeaseGrantResponse> GrantAsync(long ttl, long id = 0) =>
        CallAsync(
            "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = ttl, ID = id }, LeaseGrantResponse.Parser);

    public Task<LeaseRevokeResponse> RevokeAsync(long id) =>
        CallAsync(
            "/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = id }, LeaseRevokeResponse.Parser);

    public Task<LeaseTimeToLiveResponse> TimeToLiveAsync(long id, bool keys = false) =>
        CallAsync(
            "/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = id, Keys = keys },
            LeaseTimeToLiveResponse.Parser);

    public Task<LeaseLeasesResponse> LeasesAsync() =>
        CallAsync(
            "/etcdserverpb.Lease/LeaseLeases", new LeaseLeasesRequest(), LeaseLeasesResponse.Parser);

    public Task<HashKVResponse> HashKvAsync(long revision = 0) =>
        CallAsync(
            "/etcdserverpb.Maintenance/HashKV", new HashKVRequest { Revision = revision }, HashKVResponse.Parser);

    public Task<StatusResponse> StatusAsync() =>
        CallAsync("/etcdserverpb.Maintenance/Status", new StatusRequest(), StatusResponse.Parser);

    public Task<DefragmentResponse> DefragmentAsync() =>
        CallAsync(
            "/etcdserverpb.Maintenance/Defragment", new DefragmentRequest(), DefragmentResponse.Parser);

    public Task<AlarmResponse> AlarmAsync(AlarmRequest request) =>
        CallAsync("/etcdserverpb.Maintenance/Alarm", request, AlarmResponse.Parser);

    public Task<MoveLeaderResponse> MoveLeaderAsync(ulong target) =>
        CallAsync(
            "/etcdserverpb.Maintenance/MoveLeader", new MoveLeaderRequest { TargetID = target },
            MoveLeaderResponse.Parser);

    public Task<MemberListResponse> MembersAsync(bool linearizable = true) =>
        CallAsync(
            "/etcdserverpb.Cluster/MemberList", new MemberListRequest { Linearizable = linearizable },
            MemberListResponse.Parser);

    public StreamingCall<WatchResponse> Watch() =>
        Channel.OpenStream("/etcdserverpb.Watch/Watch", WatchResponse.Parser);

    /// <summary>
    /// Whether a member rejected a call because it had no leader, or lost its leader during the call.
    /// </summary>
    public static bool IsWithoutLeader(Status status) =>
        status.Code == StatusCode.Unavailable && Transient.IsSaidIn(status.Message);

    public void Dispose() => Channel.Dispose();

    /// <summary>Makes a unary call, and repeats it while <see cref="MayRepeat"/> allows that.</summary>
    public async Task<T> CallAsync<T>(
        string path, IMessage request, MessageParser<T> parser,
        IReadOnlyList<KeyValuePair<string, string>>? metadata = null)
        where T : IMessage<T>
    {
        var options = Limited with { Metadata = metadata ?? [] };
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var couldRepeat = MayRepeat;
            using var limit = new CancellationTokenSource(Limited.Timeout!.Value + Grace); // Set above.
            try
            {
                return Seen.Note(await Channel.CallAsync(path, request, parser, options, limit.Token), url + path);
            }
            catch (GrpcException problem) when ((couldRepeat || MayRepeat) && IsWithoutLeader(problem.Status)
                && clock.Elapsed < Limited.Timeout)
            {
                await Task.Delay(PauseWithoutLeader);
            }
            catch (Exception problem)
            {
                Seen.Note(problem.Message, url + path);
                throw;
            }
        }
    }
}
