using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf;
using Netcd.Conformance.Durability;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Cluster.Load;

/// <summary>
/// Writers that continue whatever happens to the members. Each uses one member. Every write has its own key, so lost,
/// repeated and changed writes are all detected: an acknowledged key must exist at its revision, in its first version.
/// </summary>
internal sealed class WriteLoad(EtcdCluster cluster, int writersPerMember, TimeSpan? answerLimit = null)
{
    private const int PageKeys = 5000;

    // Give up on writes that were lost with a leader, long before the member itself times out.
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(10);

    private static int _made;

    private readonly string _prefix = $"load/{Interlocked.Increment(ref _made)}/";
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<Task> _writers = [];
    private volatile bool _isStopping;
    private int _next;

    public ConcurrentQueue<AcknowledgedWrite> Acknowledged { get; } = new();

    public ConcurrentQueue<FailedWrite> Failed { get; } = new();

    /// <summary>How long a writer rests after each answer. Without a pause, the load takes all the CPU that it gets.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>The time since the load was created, which the records use.</summary>
    public TimeSpan Now => _clock.Elapsed;

    public void Start()
    {
        foreach (var member in cluster.Members)
        {
            for (var i = 0; i < writersPerMember; i++)
            {
                _writers.Add(Task.Run(() => WriteAsync(member)));
            }
        }
    }

    /// <summary>
    /// Starts writes at a constant rate through each member, like many clients together: no write waits for the answer
    /// to an earlier one.
    /// </summary>
    public void StartSteadily(TimeSpan interval)
    {
        foreach (var member in cluster.Members)
        {
            _writers.Add(Task.Run(() => WriteSteadilyAsync(member, interval)));
        }
    }

    public Task StopAsync()
    {
        _isStopping = true;
        return Task.WhenAll(_writers);
    }

    /// <summary>Waits until a write that starts from now on is acknowledged, and returns how long that took.</summary>
    public async Task<TimeSpan> WaitForWriteAsync()
    {
        var from = Now;
        AcknowledgedWrite? first = null;
        await Eventually.UntilAsync("no write was acknowledged", () =>
        {
            first = Acknowledged.FirstOrDefault(write => write.Began >= from);
            Seen.Note(Failed.LastOrDefault());
            return Task.FromResult(first is not null);
        });
        return first!.Ended - from;
    }

    /// <summary>Asserts that a member returns every acknowledged write unchanged.</summary>
    public async Task AssertServedAsync(ManagedMember member)
    {
        var served = new Dictionary<string, (string Value, long Revision, long Version)>(StringComparer.Ordinal);
        var from = V3Client.Bytes(_prefix);
        while (true)
        {
            var page = await member.Client.RangeAsync(
                new RangeRequest { Key = from, RangeEnd = V3Client.PrefixEnd(_prefix), Limit = PageKeys });
            foreach (var kv in page.Kvs)
            {
                served[kv.Key.ToStringUtf8()] = (kv.Value.ToStringUtf8(), kv.ModRevision, kv.Version);
            }

            if (!page.More)
            {
                break;
            }

            from = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }

        foreach (var write in Acknowledged)
        {
            Assert.True(served.TryGetValue(write.Key, out var kv), $"{member}: the acknowledged {write} is lost");
            Assert.Equal((write.Value, write.Revision, 1), kv);
        }
    }

    /// <summary>Asserts that a watcher received every acknowledged write once, at its revision.</summary>
    public void AssertWatched(ResumingWatcher watcher)
    {
        foreach (var write in Acknowledged)
        {
            Assert.Equal([(write.Key, write.Value)], watcher.At(write.Revision));
        }
    }

    private async Task WriteAsync(ManagedMember member)
    {
        using var client = member.NewClient(answerLimit ?? AnswerLimit);
        while (!_isStopping)
        {
            await Task.Delay(await WriteOnceAsync(member, client) ? Pause : PauseAfterFailure);
        }
    }

    private async Task WriteSteadilyAsync(ManagedMember member, TimeSpan interval)
    {
        using var client = member.NewClient(answerLimit ?? AnswerLimit);
        using var timer = new PeriodicTimer(interval);
        var begun = new List<Task>();
        while (!_isStopping && await timer.WaitForNextTickAsync())
        {
            begun.RemoveAll(write => write.IsCompleted);
            begun.Add(WriteOnceAsync(member, client));
        }

        await Task.WhenAll(begun);
    }

    private async Task<bool> WriteOnceAsync(ManagedMember member, V3Client client)
    {
        var number = Interlocked.Increment(ref _next);
        var (key, value) = ($"{_prefix}{number:d8}", $"{member.Name} {number}");
        var began = Now;
        try
        {
            var answer = await client.PutAsync(key, value);
            Acknowledged.Enqueue(new AcknowledgedWrite(key, value, answer.Header.Revision, member, began, Now));
            return true;
        }
        catch (Exception problem) when (EtcdCluster.IsLost(problem))
        {
            Failed.Enqueue(new FailedWrite(member, began, Now, problem.Message));
            return false;
        }
    }
}
