using System.Diagnostics;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Netcd.Client;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The latest changes, and for a cluster those that follow. No value leaves the server here.</summary>
internal static class LiveAnswers
{
    // A page begins with the changes of the last minute, but at least and at most this many revisions back.
    private const int RevisionsMin = 1_000;
    private const int RevisionsMax = 10_000;

    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(2);

    public static async Task RecentAsync(Question question)
    {
        var reader = await question.OpenAsync(isScan: true);
        var state = await reader.GetStateAsync(question.Cancellation);
        var (prefix, first) =
            (question.Bytes("prefix"), Math.Max(state.Revision - RevisionsMax, state.CompactRevision));
        var feed = new ChangeFeed(question, await ObjectAnswers.FindPrefixAsync(question, reader));
        await foreach (var change in reader.ReadChangesAsync(
            KeySpan.Prefix(prefix), first + 1, state.Revision, question.Cancellation))
        {
            feed.Add(change);
        }

        var batch = feed.Take(static _ => null);
        (batch["first"], batch["revision"]) = (first + 1, state.Revision);
        await question.SendAsync(batch, question.Source.Command(
            new ShellLine("diff").Argument(prefix).Flags([$"--rev={Math.Max(first, 1)}..", "--keys-only"])));
    }

    public static async Task FollowAsync(Question question, ClusterSource source)
    {
        if (!await source.Watches.WaitAsync(0, question.Cancellation))
        {
            throw new RefusalException(
                StatusCodes.Status429TooManyRequests, "invalid", "too many pages follow changes");
        }

        question.AtEnd(() => source.Watches.Release());

        // A reader of its own, because this lasts, and a slow watch holds up the others of its client.
        var (prefix, cancellation) = (question.Bytes("prefix"), question.Cancellation);
        await using var reader = await source.ConnectAsync(new ClusterReaderOptions { ReadableKeys = [prefix] });
        var (falls, state) = (source.Clock.Falls, await reader.GetStateAsync(cancellation));
        var feed = new ChangeFeed(question, await FindPrefixAsync(question, reader));
        var first = 1 + StartOf(question, source.Clock, state);
        var span = KeySpan.Prefix(prefix);
        var request = new WatchCreateRequest
        {
            Key = ByteString.CopyFrom(span.Start.Span),
            RangeEnd = ByteString.CopyFrom(span.End.Span),
            StartRevision = first,
        };
        await using var watcher = await reader.Client.Watch.OpenAsync(request, cancellation);
        var command = source.Command(new ShellLine("watch").Argument(prefix).Flags(["--prefix", $"--rev={first}"]));
        var seen = first - 1;
        var sent = 0L;
        await foreach (var response in WithPausesAsync(watcher, cancellation))
        {
            // The watch would wait in silence for the revision that it had reached.
            if (source.Clock.Falls != falls)
            {
                throw new RefusalException(
                    StatusCodes.Status409Conflict, "restored", "its revision has gone back, so the list begins anew");
            }

            foreach (var change in response?.Events ?? [])
            {
                var (pair, isDeletion) = (change.Kv, change.Type == Event.Types.EventType.Delete);
                var key = new StoredKey(pair.Key.Memory, pair.Value.Memory, 0, pair.ModRevision, pair.Version, 0);
                seen = pair.ModRevision;
                feed.Add(new KeyChange(seen, isDeletion, key)
                {
                    Time = seen > state.Revision ? TimeProvider.System.GetUtcNow() : null,
                });
            }

            if (Stopwatch.GetElapsedTime(sent) >= (feed.IsEmpty ? Heartbeat : Pause))
            {
                var batch = feed.Take(source.Clock.TimeOf);
                (batch["first"], batch["revision"]) = (first, seen);
                batch["knownSince"] = source.Clock.Since?.ToUnixTimeMilliseconds();
                batch["problem"] = source.Clock.Failure is { Kind: "unreachable" } failure ? failure.Message : null;
                await question.SendAsync(batch, command);
                sent = Stopwatch.GetTimestamp();
            }
        }

        throw new RefusalException(StatusCodes.Status502BadGateway, "store", "the cluster has ended the watch");
    }

    // Returns the revision after which the changes begin. A page that had to reconnect goes on where it was.
    private static long StartOf(Question question, RevisionClock clock, StoreSummary state)
    {
        var recent = clock.RevisionAt(TimeProvider.System.GetUtcNow() - Recent) ?? state.Revision;
        var wanted = question.Number("since") is > 0 and var since && since <= state.Revision
            ? since
            : Math.Min(recent, state.Revision - RevisionsMin);
        return Math.Max(Math.Max(wanted, state.Revision - RevisionsMax), Math.Max(state.CompactRevision, 1));
    }

    private static async Task<string?> FindPrefixAsync(Question question, IStoreReader reader)
    {
        try
        {
            return await ObjectAnswers.FindPrefixAsync(question, reader);
        }
        catch (StoreReadException problem) when (problem.IsDenied)
        {
            return null;
        }
    }

    // Returns null whenever the watch has been silent for a while.
    private static async IAsyncEnumerable<WatchResponse?> WithPausesAsync(
        EtcdWatcher watcher, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var responses = watcher.ReadAllAsync(end.Token).GetAsyncEnumerator(end.Token);
        var next = responses.MoveNextAsync().AsTask();
        try
        {
            while (true)
            {
                await ((Task)next.WaitAsync(Pause, cancellation)).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing);
                cancellation.ThrowIfCancellationRequested();
                if (!next.IsCompleted)
                {
                    yield return null;
                    continue;
                }

                if (!await next)
                {
                    yield break;
                }

                yield return responses.Current;
                next = responses.MoveNextAsync().AsTask();
            }
        }
        finally
        {
            await end.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
