using System.Globalization;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Durability;

/// <summary>
/// Keys whose values follow from their names and a counter, so that every answer can be checked. Writers raise the counters of a few
/// keys, readers list all keys at every member, and the history is compacted every second.
/// </summary>
internal sealed class CheckedLoad(EtcdCluster cluster, int groups) : IAsyncDisposable
{
    private const int KeysPerGroup = 100;
    private const int ValueBytes = 1000;
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(3);

    // Of the first key in each group.
    private readonly int[] _attempted = new int[groups];
    private readonly int[] _acknowledged = new int[groups];
    private readonly CancellationTokenSource _end = new();
    private readonly List<Task> _clients = [];
    private int _wrongAnswers;
    private int _answers;
    private int _writes;

    public int WrongAnswers => _wrongAnswers;

    public int Answers => _answers;

    public int Writes => _writes;

    public async Task StartAsync()
    {
        for (var group = 0; group < groups; group++)
        {
            var puts = Enumerable.Range(0, KeysPerGroup).Select(key => new RequestOp { RequestPut = Put(group, key, 0) });
            await cluster.Members[0].Client.TxnAsync(new TxnRequest { Success = { puts } });
        }

        foreach (var (number, member) in cluster.Members.Index())
        {
            _clients.Add(RepeatAsync(member, 10, (client, turn) => WriteAsync(client, (turn % 2 * cluster.Members.Count) + number)));
            _clients.Add(RepeatAsync(member, 10, (client, turn) => ReadAsync(client, turn % groups)));
            _clients.Add(RepeatAsync(member, 3000, async (client, _) => await client.CompactAsync((await client.StatusAsync()).Header.Revision)));
        }
    }

    /// <summary>Reads every key, and returns the number of groups with a wrong one. Throws if the member does not answer.</summary>
    public async Task<int> CountWrongAsync(V3Client client)
    {
        var wrong = 0;
        for (var group = 0; group < groups; group++)
        {
            wrong += await ReadAsync(client, group) ? 0 : 1;
        }

        return wrong;
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_clients);
        _end.Dispose();
    }

    private static PutRequest Put(int group, int key, int counter)
    {
        var name = $"/load/{group:d4}/{key:d3}";
        return new PutRequest { Key = V3Client.Bytes(name), Value = V3Client.Bytes($"{counter:d8}{name}".PadRight(ValueBytes, 'v')) };
    }

    private async Task RepeatAsync(ManagedMember member, int pauseMilliseconds, Func<V3Client, int, Task> call)
    {
        using var client = member.NewClient(CallLimit);
        for (var turn = 0; !_end.IsCancellationRequested; turn++)
        {
            try
            {
                await call(client, turn);
            }
            catch (Exception problem) when (EtcdCluster.IsLost(problem))
            {
                // No answer is no wrong answer.
            }

            await Task.Delay(pauseMilliseconds, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // A write without an answer may arrive late, so it must not replace a later one.
    private async Task WriteAsync(V3Client client, int group)
    {
        var put = Put(group, 0, Interlocked.Increment(ref _attempted[group]));
        var isOlder = new Compare { Key = put.Key, Target = Compare.Types.CompareTarget.Value, Result = Compare.Types.CompareResult.Less, Value = put.Value };
        if ((await client.TxnAsync(new TxnRequest { Compare = { isOlder }, Success = { new RequestOp { RequestPut = put } } })).Succeeded)
        {
            Volatile.Write(ref _acknowledged[group], _attempted[group]);
            Interlocked.Increment(ref _writes);
        }
        else
        {
            Interlocked.Increment(ref _wrongAnswers);
        }
    }

    private async Task<bool> ReadAsync(V3Client client, int group)
    {
        var (prefix, least) = ($"/load/{group:d4}/", Volatile.Read(ref _acknowledged[group]));
        var found = (await client.RangeAsync(new RangeRequest { Key = V3Client.Bytes(prefix), RangeEnd = V3Client.PrefixEnd(prefix) })).Kvs;
        var isRight = found is { Count: KeysPerGroup } and [{ Value.Length: ValueBytes }, ..]
            && int.TryParse(found[0].Value.Span[..8], CultureInfo.InvariantCulture, out var counter)
            && counter >= least && counter <= Volatile.Read(ref _attempted[group])
            && found.Index().All(one => Put(group, one.Index, one.Index == 0 ? counter : 0) is var put
                && (put.Key, put.Value, 0L) == (one.Item.Key, one.Item.Value, one.Item.Lease));
        Interlocked.Increment(ref _answers);
        Interlocked.Add(ref _wrongAnswers, isRight ? 0 : 1);
        return isRight;
    }
}
