using Netcd.Server;

namespace Netcd.Api.Calls;

/// <summary>
/// Ends the streams that require a leader when the member has had none for three election timeouts in a row
/// (monitorLeader in server/etcdserver/api/v3rpc/interceptor.go).
/// </summary>
internal sealed class LeaderLossMonitor : IDisposable
{
    private const int LeaderlessPollsMax = 3;

    private readonly IMember _member;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly HashSet<ILeaderDependent> _streams = new(ReferenceEqualityComparer.Instance);
    private int _leaderlessPolls;

    public LeaderLossMonitor(IMember member, TimeSpan electionTimeout, TimeProvider time)
    {
        _member = member;
        _timer = time.CreateTimer(
            static state => ((LeaderLossMonitor)state!).Poll(), this, electionTimeout, electionTimeout);
    }

    public void Add(ILeaderDependent stream)
    {
        lock (_lock)
        {
            _streams.Add(stream);
        }
    }

    public void Remove(ILeaderDependent stream)
    {
        lock (_lock)
        {
            _streams.Remove(stream);
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Poll()
    {
        ILeaderDependent[] lost;
        lock (_lock)
        {
            _leaderlessPolls = _member.Leader.IsNone ? _leaderlessPolls + 1 : 0;
            if (_leaderlessPolls < LeaderlessPollsMax || _streams.Count == 0)
            {
                return;
            }

            lost = [.. _streams];
            _streams.Clear();
        }

        foreach (var stream in lost)
        {
            stream.OnLeaderLost();
        }
    }
}
