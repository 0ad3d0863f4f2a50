using System.Diagnostics;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Load.Kubernetes;

/// <summary>Watches one resource type, and checks that each write causes exactly its event, in order.</summary>
internal sealed class ImitatedWatchCache
{
    // An API server repeats its progress request at this interval while a reader waits.
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(100);

    private readonly ImitatedStorage _storage;
    private readonly GoConnection _connection;
    private readonly string _prefix;
    private readonly GoCall _stream;
    private readonly Task _reading;

    // A write's answer and its event arrive in any order. The first of them waits here, under its revision.
    private readonly Dictionary<long, (Event Event, long Time)> _unmatched = [];
    private long _revision;

    public ImitatedWatchCache(ImitatedStorage storage, GoConnection connection, string prefix)
    {
        (_storage, _connection, _prefix, _revision) = (storage, connection, prefix, storage.Revision);
        var range = ImitatedStorage.Below(prefix);
        var create = new WatchCreateRequest
        {
            Key = range.Key,
            RangeEnd = range.RangeEnd,
            StartRevision = _revision + 1,
            PrevKv = true,
            ProgressNotify = true,
        };
        _stream = connection.OpenStream("Watch/Watch", new WatchRequest { CreateRequest = create });
        _reading = ReadAsync();
    }

    /// <summary>Takes the event that an acknowledged write must cause, and the time when the write was sent.</summary>
    public void Expect(Event change, long sent)
    {
        ThrowIfEnded();
        Match(change, sent);
    }

    /// <summary>Requests progress until the watch has reached a revision.</summary>
    public async Task ReachAsync(long revision)
    {
        var clock = Stopwatch.StartNew();
        while (_revision < revision)
        {
            Check(clock.Elapsed < GoConnection.AnswerLimit, "got no answer to its progress requests");
            _connection.Send(_stream, new WatchRequest { ProgressRequest = new WatchProgressRequest() });
            await Task.Delay(ProgressInterval);
            ThrowIfEnded();
        }
    }

    public void CheckAllMatched()
    {
        ThrowIfEnded();
        Check(_unmatched.Count == 0, $"has {_unmatched.Count} missing or unexpected events");
    }

    private async Task ReadAsync()
    {
        while (true)
        {
            var response = await _stream.ReadAsync(WatchResponse.Parser);
            Check(!response.Canceled, "was canceled");
            foreach (var change in response.Events)
            {
                Check(change.Kv.ModRevision > _revision, "got an event after a later event or progress report");
                _revision = change.Kv.ModRevision;
                Match(change, Stopwatch.GetTimestamp());
            }

            if (!response.Created && response.Events.Count == 0)
            {
                _revision = Math.Max(_revision, response.Header.Revision);
            }
        }
    }

    private void Match(Event change, long time)
    {
        if (_unmatched.Remove(change.Kv.ModRevision, out var first))
        {
            // If a watch lags behind a compaction, the server can no longer read the previous value.
            if ((change.PrevKv is null) != (first.Event.PrevKv is null))
            {
                Check(change.Kv.ModRevision <= _storage.CompactedRevision, "got an event with a wrong prev_kv");
                change.PrevKv = first.Event.PrevKv;
                _storage.EventsBehindCompaction++;
            }

            Check(change.Equals(first.Event), "got an event that differs from its write");
            _storage.EventLatencies.Add(Math.Abs(time - first.Time));
        }
        else
        {
            _unmatched.Add(change.Kv.ModRevision, (change, time));
        }
    }

    private void ThrowIfEnded()
    {
        if (_reading.Exception?.InnerException is { } problem)
        {
            throw new LoadException(problem.Message, problem);
        }
    }

    private void Check(bool condition, string problem) =>
        LoadException.ThrowUnless(condition, $"the watch of {_prefix} {problem}");
}
