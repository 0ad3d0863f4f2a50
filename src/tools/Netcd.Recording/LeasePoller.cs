using System.Collections.Concurrent;
using System.Threading.Channels;
using Netcd.Backup.Format;
using Netcd.Client;

namespace Netcd.Recording;

/// <summary>
/// Asks a member for its revision and its leases: every second, and soon after a change of keys. The closer a list is
/// to a revision, the more exactly a restore knows the leases without keys.
/// </summary>
/// <param name="member">The member.</param>
/// <param name="clock">The time.</param>
/// <param name="since">The moment up to which the backup knows the leases.</param>
/// <param name="gate">Lets the calls pass.</param>
/// <param name="news">Receives the answers.</param>
internal sealed class LeasePoller(
    EtcdClient member, SteadyClock clock, ClusterMoment since, PollGate gate, ChannelWriter<ClusterNews> news)
{
    // After a quiet time, this many polls may follow changes at once. Under steady writes there are four a second.
    private const int BurstPolls = 40;
    private const int CallsAtOnce = 8;
    private const int DoubtedMax = 100;

    // A member sorts the list under its lock, so long lists are requested less often: 10,000 leases once a second.
    private static readonly TimeSpan PausePerLease = TimeSpan.FromMicroseconds(100);
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan IdlePause = TimeSpan.FromSeconds(1);

    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);
    private readonly Channel<long> _unknown = Channel.CreateBounded<long>(10_000);
    private readonly Channel<long> _doubted = Channel.CreateBounded<long>(DoubtedMax);
    private ClusterMoment _since = since;
    private Dictionary<long, long> _leases = [];
    private int _wantsAll = 1;

    /// <summary>Makes the next poll come soon. Thread safe.</summary>
    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>Makes the next poll report all leases. Thread safe.</summary>
    public void WantAll()
    {
        Volatile.Write(ref _wantsAll, 1);
        Wake();
    }

    /// <summary>Asks about a lease at once, because it may end before the next poll. Thread safe.</summary>
    public void Ask(long id) => _unknown.Writer.TryWrite(id);

    /// <summary>Makes the next poll ask about a lease again, because its ID may be in new use. Thread safe.</summary>
    public void Doubt(long id) => _doubted.Writer.TryWrite(id);

    public async Task AnswerAsync(CancellationToken cancellation)
    {
        await foreach (var id in _unknown.Reader.ReadAllAsync(cancellation))
        {
            if (await gate.SharedAsync(() => TtlAsync(id, cancellation), cancellation) is > 0 and var ttl)
            {
                await news.WriteAsync(new ClusterNews.LeaseAnswered(new GrantedLease(id, ttl)), cancellation);
            }
        }
    }

    public async Task PollAsync(CancellationToken cancellation)
    {
        var (time, start, spent) = (clock.Time, clock.Time.GetTimestamp(), TimeSpan.Zero);
        while (true)
        {
            await news.WriteAsync(await gate.SharedAsync(() => ReadAsync(cancellation), cancellation), cancellation);

            // Each poll spends a pause, and waits only if the time so far has not paid for it.
            var elapsed = time.GetElapsedTime(start);
            spent = new[] { spent, elapsed - (BusyPause * BurstPolls) }.Max() + BusyPause;
            await Task.Delay(new[] { spent - elapsed, PausePerLease * _leases.Count }.Max(), time, cancellation);
            using var idle = new CancellationTokenSource(IdlePause, time);
            await using var wakes = idle.Token.Register(Wake);
            await _wake.Reader.ReadAsync(cancellation);
        }
    }

    private async Task<ClusterNews.Polled> ReadAsync(CancellationToken cancellation)
    {
        var isComplete = Interlocked.Exchange(ref _wantsAll, 0) == 1;
        HashSet<long> doubted = [];
        while (doubted.Count < DoubtedMax && _doubted.Reader.TryRead(out var one))
        {
            doubted.Add(one);
        }

        var (cluster, latest) = await SourceState.ReadRevisionAsync(member, clock, cancellation);
        var list = await member.Leases.LeasesAsync(cancellation);
        var until = new ClusterMoment(Math.Max(latest.Revision, list.Header.Revision), clock.Now());
        var ids = list.Leases.Select(static lease => lease.ID).ToHashSet();
        ConcurrentBag<GrantedLease> granted = [];
        await Parallel.ForEachAsync(
            ids.Where(id => isComplete || doubted.Contains(id) || !_leases.ContainsKey(id)),
            new ParallelOptions { MaxDegreeOfParallelism = CallsAtOnce, CancellationToken = cancellation },
            async (id, stop) =>
            {
                if (await TtlAsync(id, stop) is > 0 and var ttl && ttl != _leases.GetValueOrDefault(id))
                {
                    granted.Add(new GrantedLease(id, ttl));
                }
            });
        long[] revoked = [.. _leases.Keys.Where(id => !ids.Contains(id))];
        LeaseChange? change = null;
        if (isComplete || !granted.IsEmpty || revoked.Length > 0)
        {
            _leases = _leases.Where(one => ids.Contains(one.Key)).ToDictionary();
            foreach (var lease in granted)
            {
                _leases[lease.Id] = lease.TtlSeconds;
            }

            var all = _leases.Select(static one => new GrantedLease(one.Key, one.Value));
            change = new LeaseChange(_since, until, isComplete, [.. isComplete ? all : granted], revoked);
        }

        _since = latest;
        return new ClusterNews.Polled(cluster, latest, _leases, change);
    }

    // Zero if the lease has ended.
    private async Task<long> TtlAsync(long id, CancellationToken cancellation) =>
        (await member.Leases.TimeToLiveAsync(id, withKeys: false, cancellation)).GrantedTTL;
}
