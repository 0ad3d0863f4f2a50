using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Load.Stalls;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Workloads;

/// <summary>
/// Sends <c>--put-rate</c> puts a second while the server compacts or defragments. Percentiles cover the puts that
/// overlap with that operation. The longest put may also come from the second after it, when the server cleans up.
/// </summary>
internal sealed class MaintenanceLoad(LoadOptions options, UsageWindow usage)
{
    private const int Keys = 1000;

    // etcd refuses writes when 5,000 entries wait. Further puts wait in the client, and that time counts.
    private const int InFlightMax = 500;

    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly int _perSecond = options.Positive("put-rate", 1000);
    private readonly ByteString _value = ByteString.CopyFrom(new byte[options.ValueBytes]);
    private readonly ConcurrentQueue<Spell> _puts = new();
    private int _retries;

    public Task<LoadResult> CompactAsync() => RunAsync(async (connection, revision) =>
    {
        // With Physical, the answer comes after the old revisions have been deleted.
        var request = new CompactionRequest { Revision = revision, Physical = true };
        await connection.CallAsync("KV/Compact", request, CompactionResponse.Parser, Limit);
        await CheckCompactedAsync(connection, revision);
    });

    public Task<LoadResult> DefragmentAsync() => RunAsync((connection, _) =>
        connection.CallAsync("Maintenance/Defragment", new DefragmentRequest(), DefragmentResponse.Parser, Limit));

    /// <summary>Measures the same puts for <c>--seconds</c>, without an operation.</summary>
    public Task<LoadResult> SteadyAsync() =>
        RunAsync((_, _) => Task.Delay(TimeSpan.FromSeconds(options.Positive("seconds", 10))));

    private static async Task CheckCompactedAsync(GoConnection connection, long revision)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8("any"), Revision = revision - 1 };
        try
        {
            await connection.CallAsync("KV/Range", request, RangeResponse.Parser);
        }
        catch (LoadException problem) when (problem.Message.Contains("compacted", StringComparison.Ordinal))
        {
            return;
        }

        throw new LoadException("the server still reads a compacted revision");
    }

    private static Task<StatusResponse> StatusAsync(GoConnection connection) =>
        connection.CallAsync("Maintenance/Status", new StatusRequest(), StatusResponse.Parser);

    private async Task<LoadResult> RunAsync(Func<GoConnection, long, Task> operation)
    {
        LoadException.ThrowUnless(options.Has("endpoint"), "missing --endpoint=URL: this workload rewrites the store");
        var dialer = new LoadDialer(options);
        using var control = await GoConnection.OpenAsync(dialer);
        using var writer = await GoConnection.OpenAsync(dialer);
        using var slots = new SemaphoreSlim(InFlightMax);
        var operating = OperateAsync(control, operation);
        await OpenLoop.RunAsync(
            Enumerable.Range(0, int.MaxValue).TakeWhile(_ => !operating.IsCompleted).Select(number =>
                (TimeSpan.FromSeconds(number) / _perSecond, new Func<Task>(() => PutAsync(writer, slots, number)))));
        var (began, ended, before) = await operating;
        var during = Summarize(began, ended);
        LoadException.ThrowUnless(during.Requests > 0, "no put overlapped with the operation: raise --put-rate");
        return during with
        {
            Figures =
            [
                new("put p99 ms", during.Percentile(0.99)),
                new("longest put ms", Summarize(began, Stopwatch.GetTimestamp()).Percentile(1)),
                new("duration ms", during.Elapsed.TotalMilliseconds),
                new("repeated puts", _retries),
                new("database in use before, MB", before.DbSizeInUse / 1e6),
                new("database in use after, MB", (await StatusAsync(control)).DbSizeInUse / 1e6),
            ],
        };
    }

    private async Task<(long Began, long Ended, StatusResponse Before)> OperateAsync(
        GoConnection connection, Func<GoConnection, long, Task> operation)
    {
        await Task.Delay(2 * Margin);
        var status = await StatusAsync(connection);
        usage.Begin();
        var began = Stopwatch.GetTimestamp();
        await operation(connection, status.Header.Revision);
        var ended = Stopwatch.GetTimestamp();
        usage.End();
        await Task.Delay(Margin);
        return (began, ended, status);
    }

    private LoadResult Summarize(long from, long to) => LoadResult.Of(
        [.. _puts.Where(put => put.Ended >= from && put.Began <= to).Select(put => put.Ended - put.Began)],
        Stopwatch.GetElapsedTime(from, to));

    private async Task PutAsync(GoConnection connection, SemaphoreSlim slots, int number)
    {
        var request = new PutRequest { Key = ByteString.CopyFromUtf8($"steady/{number % Keys}"), Value = _value };
        var began = Stopwatch.GetTimestamp();
        await slots.WaitAsync();
        try
        {
            // A blocked server gives up on a put after some seconds, but the stall lasts until the put succeeds.
            while (!await TryPutAsync(connection, request))
            {
                LoadException.ThrowUnless(Stopwatch.GetElapsedTime(began) < Limit, "the server keeps refusing puts");
                Interlocked.Increment(ref _retries);
                await Task.Delay(RetryPause);
            }

            var put = new Spell(began, Stopwatch.GetTimestamp());
            _puts.Enqueue(put);
            usage.Stalls?.NoteCall(put);
        }
        finally
        {
            slots.Release();
        }
    }

    private static async Task<bool> TryPutAsync(GoConnection connection, PutRequest request)
    {
        try
        {
            await connection.CallAsync("KV/Put", request, PutResponse.Parser, Limit);
            return true;
        }
        catch (LoadException problem) when (problem.Message.Contains("request timed out", StringComparison.Ordinal)
            || problem.Message.Contains("too many requests", StringComparison.Ordinal))
        {
            return false;
        }
    }
}
