using System.Diagnostics;
using System.Text.Json.Nodes;
using Netcd.Doctor.Gauges;
using Netcd.Doctor.Observed;
using Netcd.Live.Observing;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>
/// The members and the points of the charts. It asks the cluster only while a page asks, and once for all.
/// </summary>
internal sealed class PulseAnswers : IAsyncDisposable
{
    private const int PointsMax = 300;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    // Guards the other fields.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly List<(DateTimeOffset Time, ClusterGauges Gauges)> _points = [];
    private ClusterPoller? _poller;
    private ProbeFailure? _failure;
    private long _polled;

    public async Task AnswerAsync(Question question, ClusterSource source)
    {
        JsonObject answer;
        await _turn.WaitAsync(question.Cancellation);
        try
        {
            if (_points.Count == 0 || Stopwatch.GetElapsedTime(_polled) >= Interval)
            {
                await PollAsync(source, question.Cancellation);
            }

            answer = Json();
        }
        finally
        {
            _turn.Release();
        }

        await question.SendAsync(answer, source.Command(new ShellLine("endpoint status --cluster --write-out=table")));
    }

    public async ValueTask DisposeAsync()
    {
        await (_poller?.DisposeAsync() ?? ValueTask.CompletedTask);
        _turn.Dispose();
    }

    private static MemberGauge? Fullest(ClusterGauges gauges) =>
        gauges.Members.Where(static one => one.Status is not null).MaxBy(static one => one.Status?.SizeBytes);

    private static JsonObject Json(MemberGauge member) => new()
    {
        ["id"] = member.Id,
        ["name"] = member.Name,
        ["endpoint"] = member.Endpoint,
        ["role"] = member.Status switch
        {
            null => member.Endpoint.Length == 0 ? "not started" : "no answer",
            { IsLeader: true } => "leader",
            { IsLearner: true } => "learner",
            { HasLeader: true } => "follower",
            _ => "no leader",
        },
        ["failure"] = member.Failure?.Text,
        ["version"] = member.Status?.Version,
        ["program"] = member.Program,
        ["lag"] = member.Status is null ? null : member.Lag,
        ["revision"] = member.Status?.Revision,
        ["size"] = member.Status?.SizeBytes,
        ["inUse"] = member.Status?.InUseBytes,
        ["quota"] = member.QuotaBytes,
        ["alarms"] = Question.List(member.Status?.Alarms.Select(static alarm => alarm.Kind).Distinct() ?? []),
    };

    private async Task PollAsync(ClusterSource source, CancellationToken cancellation)
    {
        _poller ??= new ClusterPoller(
            source.Options,
            new ObserverOptions
            {
                Sample = Patience / 2, Timeout = Patience, Environment = source.Environment, Metrics = source.Metrics,
            });
        var seen = await _poller.PollAsync(cancellation);
        _points.Add((seen.Time, ClusterGauges.Of(seen, _points is [.., var last] ? last.Gauges.Members : [])));
        _points.RemoveRange(
            0, Math.Max(_points.Count - PointsMax, _points.FindIndex(one => seen.Time - one.Time < Window)));
        _failure = seen.Endpoints.Any(static one => one.Statuses.Count > 0) ? null : seen.Endpoints[0].Failure;
        _polled = Stopwatch.GetTimestamp();
    }

    private JsonObject Json() => new()
    {
        ["members"] = Question.List(_points[^1].Gauges.Members, Json),
        ["failure"] = _failure?.Text,
        ["keys"] = _points[^1].Gauges.Keys,
        ["points"] = Question.List(_points, static point => new JsonObject
        {
            ["time"] = point.Time.ToUnixTimeMilliseconds(),
            ["writes"] = point.Gauges.Writes,
            ["reads"] = point.Gauges.Reads,
            ["sync"] = point.Gauges.SyncSeconds,
            ["commit"] = point.Gauges.CommitSeconds,
            ["size"] = Fullest(point.Gauges)?.Status?.SizeBytes,
            ["inUse"] = Fullest(point.Gauges)?.Status?.InUseBytes,
            ["revision"] = Fullest(point.Gauges)?.Status?.Revision,
        }),
    };
}
