using System.Diagnostics;
using Netcd.Base.Protobuf;
using Netcd.Load.GrpcGo;
using Netcd.Load.Polling;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>Watches one resource type, and checks that each write causes exactly its event, in order.</summary>
internal sealed class ImitatedWatchCache(
    ImitatedStorage storage, PolledGoConnection connection, ObjectCodec codec, ImitatedLister lister)
{
    // An API server repeats its progress request at this interval while a reader waits.
    private const double ProgressSeconds = 0.1;
    private const int EventsField = 11;

    // A write's answer and its event arrive in any order. The first of them waits here, under its revision.
    private readonly Dictionary<long, (ObjectState State, ObjectState Previous, long Time)> _unmatched = [];
    private PolledCall? _stream;
    private Task _relisting = Task.CompletedTask;
    private long _listedRevision;
    private long _revision;
    private bool _hasEvents;
    private string? _error;

    public async Task ListAndWatchAsync()
    {
        _revision = _listedRevision = await lister.ListAsync();

        // The list stands in for the events that a compaction has removed.
        foreach (var (revision, change) in _unmatched.Where(pair => pair.Key <= _listedRevision).ToList())
        {
            _unmatched.Remove(revision);
            storage.EventLatencies.Add(Stopwatch.GetTimestamp() - change.Time);
        }

        var range = ImitatedStorage.Below(codec.Prefix);
        var create = new WatchCreateRequest
        {
            Key = range.Key,
            RangeEnd = range.RangeEnd,
            StartRevision = _revision + 1,
            PrevKv = true,
            ProgressNotify = true,
        };
        PolledCall? stream = null;
        _stream = stream = new PolledCall("Watch/Watch", OnFields, error => _error = error ?? "it ended");
        connection.OpenStream(stream, new WatchRequest { CreateRequest = create });

        void OnFields(ReadOnlySpan<byte> fields, bool areLast)
        {
            if (_stream == stream)
            {
                Take(fields, areLast);
            }
        }
    }

    /// <summary>Takes the event that an acknowledged write must cause, and the time when the write was sent.</summary>
    public void Expect(in ObjectState state, in ObjectState previous, long sent)
    {
        ThrowIfEnded();
        Match(state, previous, sent);
    }

    /// <summary>Requests progress until the watch has reached a revision.</summary>
    public async Task ReachAsync(long revision)
    {
        var began = Stopwatch.GetTimestamp();
        while (_revision < revision)
        {
            _error ??= Stopwatch.GetElapsedTime(began) > GoConnection.AnswerLimit ? "it reports no progress" : null;
            ThrowIfEnded();
            if (_stream is not null)
            {
                connection.Send(_stream, new WatchRequest { ProgressRequest = new WatchProgressRequest() });
            }

            await storage.Loop.DelayAsync(ProgressSeconds);
        }
    }

    public void CheckAllMatched()
    {
        ThrowIfEnded();
        Check(_unmatched.Count == 0, $"has {_unmatched.Count} missing or unexpected events");
    }

    private void Take(ReadOnlySpan<byte> fields, bool areLast)
    {
        var reader = new ProtoReader(fields);
        while (reader.TryReadTag(out var field, out var type))
        {
            if (field == EventsField)
            {
                _hasEvents = true;
                TakeEvent(reader.ReadBytes(type));
            }
            else
            {
                reader.Skip(type);
            }
        }

        // A response without events is short, so it comes in one piece.
        if (!_hasEvents && areLast)
        {
            TakeNotice(WatchResponse.Parser.ParseFrom(fields));
        }

        _hasEvents &= !areLast;
    }

    private void TakeNotice(WatchResponse response)
    {
        if (response.Canceled)
        {
            Check(response.CompactRevision > _revision + 1, "was canceled");
            storage.RepeatedLists++;
            _stream = null;
            _relisting = ListAndWatchAsync();
        }
        else if (!response.Created)
        {
            _revision = Math.Max(_revision, response.Header.Revision);
        }
    }

    private void TakeEvent(ReadOnlySpan<byte> change)
    {
        var reader = new ProtoReader(change);
        var isDeletion = false;
        ObjectState state = default, previous = default;
        while (reader.TryReadTag(out var field, out var type))
        {
            if (field == 1)
            {
                isDeletion = reader.ReadBool(type);
            }
            else
            {
                (field == 2 ? ref state : ref previous) = codec.Read(reader.ReadBytes(type));
            }
        }

        Check(isDeletion != state.Exists, "got an event of the wrong type");
        Check(state.Modified > _revision, "got an event after a later event or progress report");
        _revision = state.Modified;
        Match(state, previous, Stopwatch.GetTimestamp());
    }

    private void Match(in ObjectState state, in ObjectState previous, long time)
    {
        if (!_unmatched.Remove(state.Modified, out var first))
        {
            _unmatched.Add(state.Modified, (state, previous, time));
            return;
        }

        // If a watch lags behind a compaction, the server can no longer read the previous value.
        var isBehind = previous.Exists != first.Previous.Exists && state.Modified <= storage.CompactedRevision;
        storage.EventsBehindCompaction += isBehind ? 1 : 0;
        Check(state == first.State && (isBehind || previous == first.Previous), "got an event unlike its write");
        storage.EventLatencies.Add(Math.Abs(time - first.Time));
    }

    private void ThrowIfEnded()
    {
        if (_relisting.IsFaulted)
        {
            _relisting.GetAwaiter().GetResult();
        }

        if (_error is not null)
        {
            throw new CallFailedException($"the watch of {codec.Prefix}: {_error}");
        }
    }

    private void Check(bool condition, string problem)
    {
        if (!condition)
        {
            throw new LoadException($"the watch of {codec.Prefix} {problem}");
        }
    }
}
