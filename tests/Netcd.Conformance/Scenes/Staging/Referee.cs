using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Clients;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Scenes.Staging;

/// <summary>
/// Observes each member from outside: its revision, term and memory, and a lease that nobody renews. It never asks
/// about that lease itself, but reads its key without the leader.
/// </summary>
internal sealed class Referee(Stage stage, Stopwatch clock) : IAsyncDisposable
{
    private const string Range = "/etcdserverpb.KV/Range";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PollLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckLimit = TimeSpan.FromSeconds(10);
    private static readonly ByteString AbandonedKey = V3Client.Bytes("abandoned");

    private readonly ConcurrentDictionary<ManagedMember, string> _tokens = new();
    private readonly ConcurrentDictionary<ManagedMember, V3Client> _pollers = new();
    private readonly ConcurrentDictionary<ManagedMember, long> _revisions = new();
    private readonly CancellationTokenSource _stop = new();
    private Task _polling = Task.CompletedTask;
    private ResponseHeader _first = new();
    private TimeSpan _due;

    /// <summary>The largest anonymous memory of a process so far.</summary>
    public long PeakBytes { get; private set; }

    /// <summary>By how much the term has increased.</summary>
    public ulong Terms { get; private set; }

    /// <summary>How long after its TTL the abandoned lease has ended; null while it has not.</summary>
    public TimeSpan? LeaseDelay { get; private set; }

    /// <summary>The highest revision that any member has shown.</summary>
    public long Newest => _revisions.Values.DefaultIfEmpty().Max();

    /// <summary>The revision that all awaited members have shown in their last answers; 0 if one has not answered.</summary>
    public long Common => stage.Awaited.Select(member => _revisions.GetValueOrDefault(member)).DefaultIfEmpty().Min();

    public async Task<long> RevisionAsync() =>
        (await CheckAsync(stage.Roles[0], Range, new RangeRequest { Key = AbandonedKey }, RangeResponse.Parser))?.Header.Revision
        ?? throw new InvalidOperationException("the leader does not serve");

    /// <summary>Abandons a lease, and begins to observe.</summary>
    public async Task StartAsync()
    {
        _due = clock.Elapsed + TimeSpan.FromSeconds(ISceneClient.LeaseSeconds);
        var lease = await CheckAsync(
            stage.Roles[0], "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = ISceneClient.LeaseSeconds }, LeaseGrantResponse.Parser);
        var put = await CheckAsync(stage.Roles[0], "/etcdserverpb.KV/Put", new PutRequest { Key = AbandonedKey, Lease = lease?.ID ?? -1 }, PutResponse.Parser);
        _first = put?.Header ?? throw new InvalidOperationException("the leader takes no writes");
        _polling = Task.Run(PollAsync);
    }

    /// <summary>Returns the members that serve a linearizable read, with the keys that each has.</summary>
    public async Task<Dictionary<ManagedMember, RangeResponse>> ReadKeysAsync()
    {
        var all = new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0), KeysOnly = true };
        var answers = await Task.WhenAll(stage.Members.Select(async member => (member, await CheckAsync(member, Range, all, RangeResponse.Parser))));
        return answers.Where(static one => one.Item2 is not null).ToDictionary(static one => one.member, static one => one.Item2!);
    }

    /// <summary>Whether members have the same history up to a revision. A member that gives no hash does not agree.</summary>
    public async Task<bool> AgreeAsync(IEnumerable<ManagedMember> members, long revision)
    {
        var hashes = await Task.WhenAll(members.Select(member =>
            CheckAsync(member, "/etcdserverpb.Maintenance/HashKV", new HashKVRequest { Revision = revision }, HashKVResponse.Parser)));
        return hashes.All(hash => hash is not null && hash.Hash == hashes[0]?.Hash);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _polling;
        _pollers.Values.ToList().ForEach(static client => client.Dispose());
        _stop.Dispose();
    }

    private async Task PollAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            var members = stage.Members;
            var request = new RangeRequest { Key = AbandonedKey, Serializable = true };
            var answers = await Task.WhenAll(members.Select(member =>
                AskAsync(member, _pollers.GetOrAdd(member, static one => one.NewClient(PollLimit)), Range, request, RangeResponse.Parser)));
            foreach (var (member, answer) in members.Zip(answers))
            {
                _revisions[member] = answer?.Header.Revision ?? 0;
                Terms = Math.Max(Terms + _first.RaftTerm, answer?.Header.RaftTerm ?? 0) - _first.RaftTerm;
                LeaseDelay ??= answer is { Count: 0 } && answer.Header.Revision > _first.Revision ? clock.Elapsed - _due : null;
                PeakBytes = Math.Max(PeakBytes, MemoryOf(member));
            }

            await Task.Delay(Poll, CancellationToken.None);
        }
    }

    private static long MemoryOf(ManagedMember member)
    {
        try
        {
            return member.IsRunning ? ProcessMemory.AnonymousBytes(member.Server.ProcessId) : 0;
        }
        catch (Exception problem) when (problem is IOException or InvalidOperationException)
        {
            // The process has just exited.
            return 0;
        }
    }

    private async Task<T?> CheckAsync<T>(ManagedMember member, string method, IMessage request, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        using var client = member.NewClient(CheckLimit);
        return await AskAsync(member, client, method, request, parser) ?? await AskAsync(member, client, method, request, parser);
    }

    // Returns null if the call fails.
    private async Task<T?> AskAsync<T>(ManagedMember member, V3Client client, string method, IMessage request, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        try
        {
            if (stage.Password is not null && !_tokens.ContainsKey(member))
            {
                var login = new AuthenticateRequest { Name = "root", Password = stage.Password };
                _tokens[member] = (await client.CallAsync("/etcdserverpb.Auth/Authenticate", login, AuthenticateResponse.Parser)).Token;
            }

            return await client.CallAsync(method, request, parser, _tokens.TryGetValue(member, out var token) ? [new("token", token)] : []);
        }
        catch (Exception problem) when (EtcdCluster.IsLost(problem))
        {
            if (problem is GrpcException { Status.Code: StatusCode.Unauthenticated })
            {
                _tokens.TryRemove(member, out _);
            }

            return null;
        }
    }
}
