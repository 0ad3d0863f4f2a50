using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sources;

/// <summary>
/// Notes the cluster's revision every few seconds while the console runs, because etcd keeps no times. Thread safe.
/// </summary>
internal sealed class RevisionClock(TimeProvider time)
{
    /// <summary>How often it asks, and so how exact its times are.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private const int MarksMax = 20_000;

    // Failed logins cost the cluster time, and fill its log.
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromMinutes(5);

    // Ascending in time and revision. It is its own lock.
    private readonly List<(DateTimeOffset Time, long Revision)> _marks = [];

    /// <summary>Why the last question failed; null if it succeeded.</summary>
    public RefusalException? Failure { get; private set; }

    /// <summary>How often the revision has gone back.</summary>
    public int Falls { get; private set; }

    public DateTimeOffset? Since
    {
        get
        {
            lock (_marks)
            {
                return _marks is [var first, ..] ? first.Time : null;
            }
        }
    }

    public async Task RunAsync(ClusterSource source, CancellationToken stop)
    {
        await using var client = new EtcdClient(source.Options);
        var request = new RangeRequest { Key = ByteString.CopyFrom(0), CountOnly = true };
        while (!stop.IsCancellationRequested)
        {
            try
            {
                Note((await client.WithTimeout(source.Timeout).Kv.RangeAsync(request, stop)).Header.Revision);
                Failure = null;
            }
            catch (EtcdException problem)
            {
                Failure = source.Explain(problem);
            }

            await Task.Delay(Failure?.Kind is "credentials" or "denied" ? AfterRefusal : Interval, time, stop);
        }
    }

    public void Note(long revision)
    {
        lock (_marks)
        {
            // A restore can take the revision back, and the system's clock can be set back.
            var now = time.GetUtcNow();
            var isBroken = _marks is [.., var last] && (revision < last.Revision || now < last.Time);
            Falls += _marks is [.., var latest] && revision < latest.Revision ? 1 : 0;
            _marks.RemoveRange(0, isBroken ? _marks.Count : _marks.Count / MarksMax);
            _marks.Add((now, revision));
        }
    }

    /// <summary>Returns the last revision that was seen by a time; null if that is before the first one.</summary>
    public long? RevisionAt(DateTimeOffset moment)
    {
        lock (_marks)
        {
            return _marks.FindLastIndex(mark => mark.Time <= moment) is >= 0 and var at ? _marks[at].Revision : null;
        }
    }

    /// <summary>
    /// Returns when a revision was first seen; null if that was before the first one that was seen.
    /// </summary>
    public DateTimeOffset? TimeOf(long revision)
    {
        lock (_marks)
        {
            var before = _marks.FindLastIndex(mark => mark.Revision < revision);
            var end = before + 1 < _marks.Count ? _marks[before + 1].Time : time.GetUtcNow();
            return before < 0 ? null : end;
        }
    }
}
