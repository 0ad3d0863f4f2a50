using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Live.Clients;
using Order = Netcd.Proto.Insight.ClientsRequest.Types.Order;

namespace Netcd.Live.Observing;

/// <summary>Asks one endpoint for its state at the start and the end of the sample, and times calls between.</summary>
internal sealed class EndpointObserver(string endpoint, bool isGiven, Examination examination, ClusterObserver cluster)
    : IAsyncDisposable
{
    // The header Date has whole seconds, and a server may reuse it for one more.
    private const double DateStaleSeconds = 2;

    private const double ElectionPollSeconds = 0.1;

    // The rest of the sample is for a login.
    private const double ClientSampleShare = 0.8;
    private const double ClientSampleSecondsMax = 10;
    private const int ClientsMax = 3;

    // A member that was given less time is not called silent.
    private const double PatienceSecondsMin = 1;

    private const string UsualClientPort = ":2379";
    private const string UsualPeerPort = ":2380";

    private readonly WebLine _web = new(endpoint, examination, trustsAll: false);
    private readonly MetricsLine _elsewhere = new(endpoint, examination);
    private readonly ExaminationClock _clock = examination.Clock;
    private readonly TaskCompletionSource _firstRound = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public MemberLine Line { get; } = new(endpoint, examination.Client);

    /// <summary>Its lists are replaced, never changed, so that others can read them at any time.</summary>
    public EndpointObservation Seen { get; } = new()
    {
        Endpoint = EndpointText.WithoutCredentials(endpoint),
        IsGiven = isGiven,
    };

    /// <summary>Ends when the first status is known, and the members that the endpoint lists are being asked.</summary>
    public Task FirstRound => _firstRound.Task;

    /// <summary>Ends with the sample of this endpoint.</summary>
    public Task Run { get; private set; } = Task.CompletedTask;

    private string Scheme => examination.UsesTls(endpoint) ? "https://" : "http://";

    public void Start() => Run = Task.Run(RunAsync, CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        _web.Dispose();
        _elsewhere.Dispose();
        await Line.DisposeAsync();
    }

    private async Task RunAsync()
    {
        var guessing = Task.WhenAll(GuessPeerPortAsync(), ExamineSilenceAsync());
        var reporting = ReportProbe.RunAsync(_web, _clock.LastRound);
        await AskAsync();
        _firstRound.SetResult();
        var elsewhere = _elsewhere.ReadReportAsync(_clock.LastRound);
        if (Seen.Failure?.Kind == FailureKind.WrongPort)
        {
            cluster.AskPeerPort(Scheme + EndpointText.Address(endpoint));
        }

        if (Seen.Statuses is [var status])
        {
            var end = _clock.EndOfSample();
            var listing = Task.WhenAll(ListClientsAsync(end - _clock.Seconds), TryGatewayAsync(status));
            await (status.IsLearner ? Task.CompletedTask : TimeCallsAsync(status));
            await _clock.PauseAsync(end - _clock.Seconds);
            await (status.HasLeader ? WaitForElectionAsync() : Task.CompletedTask);
            await AskAsync();
            await listing;
        }

        await guessing;
        Seen.Report = await reporting ?? await elsewhere ?? Seen.Report;
        Seen.Certificate = _web.Certificate;
    }

    // Only netcd answers this, and only to root. The verdict does not depend on it, so a failure is not kept.
    private async Task ListClientsAsync(double seconds)
    {
        var sample = TimeSpan.FromSeconds(Math.Clamp(seconds * ClientSampleShare, 0, ClientSampleSecondsMax));
        Order[] orders = [Order.Requests, Order.Writes, Order.Lag];
        var answers = await Task.WhenAll(orders.Select(order => Line.AskAsync(
            (client, token) => new ClientQuery(sample, ClientsMax, order).AskAsync(client, endpoint, token),
            _clock.LastRound)));
        (Seen.Clients, Seen.Writers, Seen.Laggards) =
            (answers[0].Answer?.Clients, answers[1].Answer?.Clients, answers[2].Answer?.Clients);
    }

    private async Task TryGatewayAsync(StatusSample status)
    {
        if (Seen is { Clock: not null, IsProxy: false } && !status.IsLearner)
        {
            using var guess = _clock.LimitGuess();
            var (page, _) = await _web.SendAsync("/v3/maintenance/status", "{}", guess.Token);
            Seen.GatewayStatus = page?.Status;
        }
    }

    // An election that happens to run at the end of the sample is no lost quorum.
    private async Task WaitForElectionAsync()
    {
        while (!_clock.LastRound.IsCancellationRequested && await Line.AskAsync(
            static (client, token) => client.Maintenance.StatusAsync(null, token), _clock.LastRound) is ({ Leader: 0 },
            _))
        {
            await _clock.PauseAsync(ElectionPollSeconds);
        }
    }

    // A member that waits for a quorum serves no clients. Its peer port still tells who the members are. A lone member
    // that has moved does not notice that the list has its old address.
    private async Task GuessPeerPortAsync()
    {
        await FirstRound.WaitAsync(_clock.FirstRoundEnd).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var address = EndpointText.Address(endpoint);
        var mayHaveMoved = Seen.MemberLists is [[var only], ..]
            && only.ClientUrls.Select(EndpointText.Address).Contains(address)
            && !only.PeerUrls.Select(EndpointText.Host).Contains(EndpointText.Host(endpoint));
        if ((mayHaveMoved || (isGiven && Seen.MemberLists.Count == 0))
            && address.EndsWith(UsualClientPort, StringComparison.Ordinal))
        {
            cluster.AskPeerPort(Scheme + address[..^UsualClientPort.Length] + UsualPeerPort);
        }
    }

    // What the rest of the host tells about a port that is slow to answer.
    private async Task ExamineSilenceAsync()
    {
        await FirstRound.WaitAsync(_clock.Halfway).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Seen is { Statuses: [], Metrics: [], IsGuessed: false, Failure: null or { Kind: FailureKind.Refused } })
        {
            using var nearby = new MetricsLine(endpoint, examination);
            var page = nearby.ReadAsync(memberId: null, _clock.LastRound);
            var report = nearby.FindReportAsync(_clock.LastRound);
            Seen.Connects = Seen.Failure is null && await PortIdentity.ConnectsAsync(endpoint, _clock.LastRound);
            Seen.NearbyMetrics = await page;
            Seen.Report = await report;
        }
    }

    // The other members must get their whole time, even if this one is slow with its other answers.
    private async Task<IReadOnlyList<ListedMember>> ListAsync(bool isFirst, CancellationToken loginDeadline)
    {
        var (list, _) = await Line.AskAsync(
            static (client, token) => client.Cluster.MemberListAsync(isLinearizable: false, token),
            _clock.Deadline,
            loginDeadline);

        // A gRPC proxy lists itself, without an ID.
        Seen.IsProxy |= list?.Members.Any(static member => member.ID == 0) == true;
        if (list is null || Seen.IsProxy)
        {
            return [];
        }

        Seen.MemberLists = [.. Seen.MemberLists, [.. list.Members.Select(StatusReader.Read)]];
        var members = isFirst && !Seen.IsGuessed ? Seen.MemberLists[0] : [];
        cluster.Discover(members, reached: StatusReader.Hex(list.Header?.MemberId ?? 0));
        return members;
    }

    private async Task AskAsync()
    {
        var isFirst = Seen.Statuses.Count == 0;

        // A login without a quorum, or a page that hangs, must leave time for the later questions.
        var soon = isFirst ? _clock.Halfway : _clock.Deadline;
        var listing = ListAsync(isFirst, soon);
        var scraping = ScrapeAsync(identifies: isFirst, soon);
        var sent = _clock.Seconds;
        var (status, failure) = await Line.AskAsync(
            static (client, token) => client.Maintenance.StatusAsync(null, token), _clock.Deadline, soon);
        var waited = _clock.Seconds - sent;
        var sample = status is null ? null : StatusReader.Read(status, _clock.Seconds) with { SentAt = sent };
        var members = await listing;
        var (metrics, identity) = await scraping;
        using var guess = _clock.LimitGuess();
        if (metrics is null && (sample is not null || failure?.Kind == FailureKind.Denied)
            && (isFirst || Seen.Metrics.Count > 0)
            && await _elsewhere.ReadAsync(sample?.MemberId, isFirst ? guess.Token : soon) is { } found)
        {
            (metrics, Seen.Metrics, Seen.MetricsFailure) = (found, [.. Seen.Metrics, found], null);
        }

        // A proxy or a load balancer shows other metrics, so the member is asked at its own URL too.
        cluster.Discover(members, reached: metrics?.MemberId());
        if (failure?.Kind == FailureKind.Denied && metrics is not null)
        {
            var (health, _) = await _web.GetAsync("/health?serializable=true", _clock.Deadline);
            sample = StatusReader.Read(metrics, health);
        }

        var isLate = failure?.Kind == FailureKind.Silent && !isGiven
            && waited < Math.Min(PatienceSecondsMin, examination.Options.Timeout.TotalSeconds / 4);
        Seen.Failure = !isFirst ? Excuse(failure, waited)
            : isLate ? new(FailureKind.AskedLate, $"it had only {Phrases.Duration(waited)} to answer")
            : Explain(failure, identity);
        Seen.Statuses = sample is null ? Seen.Statuses : [.. Seen.Statuses, sample];
    }

    // A member that hangs may still serve its metrics, which does not make the port a wrong one. Nor does a
    // port for gRPC alone, whose calls wait for a quorum.
    private static ProbeFailure? Explain(ProbeFailure? failure, ProbeFailure? identity) =>
        (failure?.Kind, identity?.Kind) switch
        {
            (FailureKind.Other, not (null or FailureKind.Silent)) => identity,
            (FailureKind.Silent, not (null or FailureKind.WrongPort)) when identity != PortIdentity.NoPages => identity,
            _ => failure,
        };

    // The second question may have had less time than the first one took.
    private ProbeFailure? Excuse(ProbeFailure? failure, double waited) => failure?.Kind == FailureKind.Silent
        && Seen.Statuses[0] is var first && (first.At - first.SentAt > waited / 2 || first.At > _clock.LastRoundSeconds)
            ? null
            : failure;

    private async Task<(MetricsSample? Metrics, ProbeFailure? Identity)> ScrapeAsync(
        bool identifies, CancellationToken deadline)
    {
        var (page, failure) = await _web.GetAsync("/metrics", deadline);
        var metrics = page is { Status: 200 } ? MetricsSample.Parse(page.Body, _clock.Seconds) : null;
        if (page is not null && metrics?.MemberId() is { Length: > 0 })
        {
            Seen.Metrics = [.. Seen.Metrics, metrics];
            Seen.Clock =
                page.Headers.Date is { } date ? Narrow(Seen.Clock, page.OffsetOf(date, DateStaleSeconds)) : null;
            var isQuarantined = metrics.Value(MetricNames.Quarantined) > 0;
            return (metrics, isQuarantined ? PortIdentity.Quarantined : PortIdentity.OnlyMetrics);
        }

        Seen.MetricsFailure = failure switch
        {
            null => new ProbeFailure(FailureKind.Other, $"/metrics has none of a member (HTTP status {page?.Status})"),
            { Kind: FailureKind.Malformed } => new ProbeFailure(FailureKind.Other, "the endpoint has no web address"),
            { Kind: FailureKind.Other or FailureKind.NotEtcd } => failure with
            {
                Text = $"the port serves no /metrics, as with --listen-client-http-urls ({failure.Text})",
            },
            _ => failure,
        };
        return (null, identifies ? await PortIdentity.FindAsync(endpoint, _web, (page, failure), examination) : null);
    }

    private static ClockOffset Narrow(ClockOffset? known, ClockOffset next) =>
        known is null || known.SecondsMax < next.SecondsMin || next.SecondsMax < known.SecondsMin
            ? next
            : new(Math.Max(known.SecondsMin, next.SecondsMin), Math.Min(known.SecondsMax, next.SecondsMax));

    private async Task TimeCallsAsync(StatusSample status)
    {
        var local = CallTimer.RunAsync(_clock, token => ReadAsync(isSerializable: true, token));
        var quorum = CallTimer.RunAsync(_clock, token => ReadAsync(isSerializable: false, token));

        // Listing the alarms goes through the log, so every member syncs its disk even if the cluster is idle.
        if (status.IsLeader)
        {
            Seen.Proposals = await CallTimer.RunAsync(_clock, async deadline => (await Line.AskAsync(
                static (client, token) => client.Maintenance.AlarmListAsync(token), deadline)).Failure);
        }

        (Seen.LocalReads, Seen.QuorumReads) = (await local, await quorum);

        // AuthStatus would tell more, but it goes through the log, and a member of etcd 3.4 crashes when it applies it.
        Seen.NeedsLogin = Line.WasDenied;
    }

    // A member confirms the quorum before it checks permissions, so a refusal proves the quorum too.
    private async Task<ProbeFailure?> ReadAsync(bool isSerializable, CancellationToken cancellation)
    {
        var options = new GetOptions { CountOnly = true, IsSerializable = isSerializable };
        var failure = await Line.TryAnonymouslyAsync(
            (client, token) => client.Kv.GetAsync("health", options, token), cancellation);
        return failure?.Kind == FailureKind.Denied ? null : failure;
    }
}
