using Microsoft.Extensions.Logging;
using Netcd.Api.Calls;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Base.Metrics;
using Netcd.Grpc;
using Netcd.Scheduling;
using Netcd.Server;
using Netcd.Server.Jobs.KeyLimits;
using Netcd.Web.Metrics;

namespace Netcd.Api.KeyLimits;

/// <summary>
/// Tells clients and operators about <c>--key-limits</c>: the error, the metrics, and log lines about full prefixes. A
/// survey in the background finds the fullest prefixes of each rule. Thread safe.
/// </summary>
internal sealed class KeyLimitMonitor : IDisposable
{
    // Clients choose the folders that a wildcard matches, so their number and length in the output are limited.
    private const int PrefixesPerRuleMax = 10;
    private const int ShownBytesMax = 512;

    // Surveys take at most one part in so many of a processor's time.
    private const int PauseFactor = 100;
    private static readonly TimeSpan SurveyInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly IMember _member;
    private readonly KeyLimitSource _source;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly IWorkLane _lane;
    private readonly ITimer _timer;
    private readonly CancellationTokenSource _ended = new();
    private readonly CounterFamily _refused = new("rule");
    private volatile IReadOnlyList<PrefixCount> _fullest = [];

    // When each full prefix was last warned about. One survey runs at a time.
    private Dictionary<string, long> _warned = [];

    public KeyLimitMonitor(IMember member, KeyLimitSource source, TimeProvider time, ILogger logger)
    {
        (_member, _source, _time, _logger) = (member, source, time, logger);
        Limiter = new KeyLimiter(member.Store, source);
        _lane = member.Runtime.NewLane("key limits", 1, WorkLanes.BoundedByCallers);
        _timer = time.CreateTimer(_ => _ = SurveyAsync(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    public KeyLimiter Limiter { get; }

    /// <summary>Counts a refusal, and returns its status. Clients of Kubernetes see the text too.</summary>
    public Status Refuse(KeyGrowth excess)
    {
        var (rule, prefix, keys) = excess.Before;
        _refused.With(rule.Pattern.Text).Increment();
        return new Status(
            StatusCode.ResourceExhausted,
            $"netcd: too many keys under {GoText.Quote(Cut(prefix))}: it has {keys}, this request would add "
            + $"{excess.Added}, and --key-limits allows {rule.KeysMax}");
    }

    public void AddTo(MetricsPage page)
    {
        page.AddGauges(
            "netcd_key_limit",
            "Number of keys that a rule allows under each of its prefixes; -1 for any.",
            () => _source.Rules.All.Select(static rule => (
                MetricsPage.Labels(("action", rule.Action.ToString().ToLowerInvariant()), ("rule", rule.Pattern.Text)),
                rule.Action == KeyLimitAction.None ? -1.0 : rule.KeysMax)));
        page.AddGauges(
            "netcd_key_limit_keys",
            "Number of keys under the fullest prefixes of a rule.",
            () => _fullest.Select(one => (
                Labels: MetricsPage.Labels(("prefix", Shown(one)), ("rule", one.Rule.Pattern.Text)),
                (double)KeySurvey.Count(_member.Store, one.Prefix.Span))).DistinctBy(static one => one.Labels));
        page.AddCounters(
            "netcd_key_limit_refusals_total",
            "Requests that a rule has refused.",
            () => _source.Rules.All.Where(static rule => rule.Action == KeyLimitAction.Refuse).Select(rule =>
                (MetricsPage.Labels(("rule", rule.Pattern.Text)), (double)_refused.With(rule.Pattern.Text).Value)));
        page.AddGauge(
            "netcd_key_limits_file_bad",
            "Whether the file of --key-limits cannot be used, so that older rules apply.",
            () => _source.IsFileBad ? 1 : 0);
    }

    public void Dispose()
    {
        _ended.Cancel();
        _timer.Dispose();
    }

    private static ReadOnlySpan<byte> Cut(ReadOnlyMemory<byte> prefix) =>
        prefix.Length <= ShownBytesMax ? prefix.Span : (byte[])[.. prefix.Span[..ShownBytesMax], .. "..."u8];

    private static string Shown(PrefixCount count) => VisibleText.Of(Cut(count.Prefix));

    private async Task SurveyAsync()
    {
        var took = TimeSpan.Zero;
        try
        {
            took = await _lane.RunAsync(Survey);
        }
        catch (Exception problem) when (problem is not OperationCanceledException)
        {
            StructuredLog.Write(
                _logger, LogLevel.Error, "cannot count the keys under limited prefixes", [("error", problem)]);
        }

        _timer.Change(SurveyInterval + (PauseFactor * took), Timeout.InfiniteTimeSpan);
    }

    private TimeSpan Survey()
    {
        var began = _time.GetTimestamp();
        _fullest = Limiter.Survey(PrefixesPerRuleMax, _ended.Token);
        var took = _time.GetElapsedTime(began);
        var warned = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var full in _fullest.Where(static one => one.Keys > 0 && one.Keys >= one.Rule.KeysMax))
        {
            var prefix = Shown(full);
            if (!_warned.TryGetValue(prefix, out var last) || _time.GetElapsedTime(last, began) >= WarningInterval)
            {
                var effect = full.Rule.Action == KeyLimitAction.Warn ? "the rule only warns" : "new keys are refused";
                StructuredLog.Write(
                    _logger, LogLevel.Warning, $"a prefix has reached its key limit; {effect}", ("prefix", prefix),
                    ("keys", full.Keys), ("limit", full.Rule.KeysMax), ("rule", full.Rule.Pattern.Text));
                last = began;
            }

            warned[prefix] = last;
        }

        _warned = warned;
        return took;
    }
}
