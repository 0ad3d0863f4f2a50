using System.Runtime.CompilerServices;
using Netcd.Client.Concurrency;
using Netcd.Proto.Mvcc;

namespace Netcd.Client;

/// <summary>
/// Elects one leader among all processes that use the same name, including those that use etcd's Go client. Each
/// candidate has a key <c>name/lease</c> with its proposal as value, and the one with the oldest key leads.
/// </summary>
/// <example>
/// <code>
/// await using var session = await EtcdSession.OpenAsync(client, ttlSeconds: 10);
/// var election = new EtcdElection(session, "scheduler");
/// await election.CampaignAsync("node-1");
/// await LeadAsync(session.Lost);
/// await election.ResignAsync();
/// </code>
/// </example>
public sealed class EtcdElection
{
    private readonly EtcdSession _session;
    private readonly EtcdBytes _prefix;

    // Guards the fields below and changes of the key and its revision, because calls may overlap.
    private readonly Lock _lock = new();
    private int _campaigns;

    // The create revision of the last key that has won, or that was given to the constructor.
    private long _won;

    /// <summary>Creates the object without calling the cluster.</summary>
    public EtcdElection(EtcdSession session, EtcdBytes name)
    {
        _session = session;
        _prefix = KeyWaits.PrefixOf(name);
    }

    /// <summary>Continues as an existing candidate, for example after a restart.</summary>
    public EtcdElection(EtcdSession session, EtcdBytes name, EtcdBytes leaderKey, long leaderRevision)
        : this(session, name)
    {
        Key = leaderKey;
        Revision = _won = leaderRevision;
        session.Claims.Adopt(leaderKey, leaderRevision);
    }

    /// <summary>This candidate's key; empty if it is not a candidate.</summary>
    public EtcdBytes Key { get; private set; }

    /// <summary>The revision at which the key was created. The candidate with the lowest revision leads.</summary>
    public long Revision { get; private set; }

    /// <summary>The header of the response to the last successful change by this candidate.</summary>
    public ResponseHeader? Header { get; private set; }

    /// <summary>Becomes a candidate, and waits until this process leads.</summary>
    /// <exception cref="EtcdElectionException">The session was lost while waiting.</exception>
    public async Task CampaignAsync(EtcdBytes value, CancellationToken cancellationToken = default)
    {
        var client = _session.Failover;
        var key = KeyWaits.KeyOf(_prefix, _session.Lease);
        await _session.Claims.EnterAsync(key, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _campaigns++;
        }

        try
        {
            var answer = await client.Kv.Txn()
                .If(Cmp.CreateRevision(key).EqualTo(0))
                .Then(Op.Put(key, value, new PutOptions { Lease = _session.Lease }))
                .Else(Op.Get(key))
                .CommitAsync(cancellationToken).ConfigureAwait(false);
            var standing = answer.Succeeded ? null : answer.Responses[0].ResponseRange.Kvs[0];
            var revision = standing?.CreateRevision ?? answer.Header.Revision;
            Stand(key, revision, hasWon: false);
            if (standing is not null)
            {
                // The key is written even with the same value, so that no earlier deletion can remove it any more.
                await ProclaimAsync(key, revision, value, cancellationToken).ConfigureAwait(false);
            }

            // Go's client omits the last look at the own key, so that a candidate without one leads beside the next.
            _ = await KeyWaits.UntilOldestAsync(client, _prefix, key, revision, cancellationToken).ConfigureAwait(false)
                ?? throw new EtcdElectionException("election: session is expired");
            Header = answer.Header;
            _session.Claims.Win(key, revision);
            Stand(key, revision, hasWon: true);
        }
        catch
        {
            await KeyWaits.LeaveAsync(_session, key).ConfigureAwait(false);
            throw;
        }
        finally
        {
            lock (_lock)
            {
                // The candidacy goes on if any call has won with it, or still waits.
                if (--_campaigns == 0 && Revision != _won)
                {
                    Key = EtcdBytes.Empty;
                }
            }
        }
    }

    /// <summary>Changes the leader's value without a new election.</summary>
    /// <exception cref="EtcdElectionException">This candidate does not lead.</exception>
    public async Task ProclaimAsync(EtcdBytes value, CancellationToken cancellationToken = default)
    {
        var (key, revision) = Candidacy();
        if (key.IsEmpty)
        {
            throw new EtcdElectionException("election: not leader");
        }

        await ProclaimAsync(key, revision, value, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Withdraws this candidate. If it leads, the next candidate takes over.</summary>
    public async Task ResignAsync(CancellationToken cancellationToken = default)
    {
        var (key, revision) = Candidacy();
        if (key.IsEmpty)
        {
            return;
        }

        Header = await KeyWaits.DeleteAsync(
            _session.Failover, key, revision, created => created == revision, cancellationToken).ConfigureAwait(false);
        Forget(key, revision);
    }

    /// <summary>Returns the leader's key and value.</summary>
    /// <exception cref="EtcdElectionException">There is no leader.</exception>
    public async Task<RangeResponse> LeaderAsync(CancellationToken cancellationToken = default)
    {
        var answer = await _session.Failover.Kv.GetAsync(_prefix, GetOptions.FirstCreated, cancellationToken)
            .ConfigureAwait(false);
        return answer.Kvs.Count > 0 ? answer : throw new EtcdElectionException("election: no leader");
    }

    /// <summary>
    /// Returns the current leader, and then the new one each time the leader or its value changes. If changes come
    /// faster than they are read, only the latest one is certain to be returned.
    /// </summary>
    public IAsyncEnumerable<RangeResponse> ObserveAsync(CancellationToken cancellationToken = default) =>
        ObservePrefixAsync(_session.Failover, _prefix, cancellationToken);

    /// <summary>Returns the current leader and each new one, without being a candidate.</summary>
    public static IAsyncEnumerable<RangeResponse> ObserveAsync(
        EtcdClient client, EtcdBytes name, CancellationToken cancellationToken = default) =>
        ObservePrefixAsync(client.WithFailover(), KeyWaits.PrefixOf(name), cancellationToken);

    private async Task ProclaimAsync(EtcdBytes key, long revision, EtcdBytes value, CancellationToken cancellationToken)
    {
        var answer = await _session.Failover.Kv.Txn()
            .If(Cmp.CreateRevision(key).EqualTo(revision))
            .Then(Op.Put(key, value, new PutOptions { Lease = _session.Lease }))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        if (!answer.Succeeded)
        {
            Forget(key, revision);
            throw new EtcdElectionException("election: not leader");
        }

        Header = answer.Header;
    }

    private (EtcdBytes Key, long Revision) Candidacy()
    {
        lock (_lock)
        {
            return (Key, Revision);
        }
    }

    // A late answer about an older key of the session does not replace the newer one.
    private void Stand(EtcdBytes key, long revision, bool hasWon)
    {
        lock (_lock)
        {
            if (revision >= Revision || !Key.Equals(key))
            {
                (Key, Revision, _won) = (key, revision, hasWon ? revision : _won);
            }
        }
    }

    // Notes that the key that was created at this revision is deleted.
    private void Forget(EtcdBytes key, long revision)
    {
        _session.Claims.Release(key, revision);
        lock (_lock)
        {
            if (Revision == revision)
            {
                Key = EtcdBytes.Empty;
            }
        }
    }

    private static async IAsyncEnumerable<RangeResponse> ObservePrefixAsync(
        EtcdClient client, EtcdBytes prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var lastTold = 0L;
        while (true)
        {
            var leader = await client.Kv.GetAsync(prefix, GetOptions.FirstCreated, cancellationToken)
                .ConfigureAwait(false);
            if (leader.Kvs.Count == 0)
            {
                leader = await FirstPutAsync(client, prefix, leader.Header.Revision, cancellationToken)
                    .ConfigureAwait(false);
                if (leader is null)
                {
                    continue;
                }
            }

            if (leader.Kvs[0].ModRevision != lastTold)
            {
                lastTold = leader.Kvs[0].ModRevision;
                yield return leader;
            }

            var options = new WatchOptions { StartRevision = leader.Header.Revision + 1 };
            var changes = client.Watch.WatchAsync(leader.Kvs[0].Key, options, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            await using (changes.ConfigureAwait(false))
            {
                var isDeleted = false;
                while (!isDeleted && await IsMoreAsync(changes).ConfigureAwait(false))
                {
                    var puts = changes.Current.Events
                        .TakeWhile(change => change.Type == Event.Types.EventType.Put).ToList();
                    isDeleted = puts.Count < changes.Current.Events.Count;
                    foreach (var change in puts)
                    {
                        lastTold = change.Kv.ModRevision;
                        yield return new RangeResponse
                        {
                            Header = changes.Current.Header, Kvs = { change.Kv }, Count = 1,
                        };
                    }
                }
            }
        }
    }

    // Returns false if the watch moved to another member after the changes since its start were compacted. The caller
    // then reads the leader again.
    private static async ValueTask<bool> IsMoreAsync(IAsyncEnumerator<WatchResponse> changes)
    {
        try
        {
            return await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (CompactedException)
        {
            return false;
        }
    }

    // Returns null if the changes that it waits for were compacted.
    private static async Task<RangeResponse?> FirstPutAsync(
        EtcdClient client, EtcdBytes prefix, long revision, CancellationToken cancellationToken)
    {
        var options = new WatchOptions { IsPrefix = true, StartRevision = revision };
        var changes = client.Watch.WatchAsync(prefix, options, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        await using (changes.ConfigureAwait(false))
        {
            while (await IsMoreAsync(changes).ConfigureAwait(false))
            {
                if (changes.Current.Events.FirstOrDefault(static change => change.Type == Event.Types.EventType.Put)
                    is { } change)
                {
                    // The batch may contain later changes of the same key. The watch that the caller starts next
                    // returns them.
                    var header = changes.Current.Header.Clone();
                    header.Revision = change.Kv.ModRevision;
                    return new RangeResponse { Header = header, Kvs = { change.Kv }, Count = 1 };
                }
            }
        }

        return null;
    }
}
