using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>
/// Asks all members of a cluster at once, under one deadline, and keeps failures as data. It needs no quorum, and
/// changes no key.
/// </summary>
public sealed class ClusterObserver
{
    // Far above any cluster. It bounds the connections that a wrong list of members can cause.
    private const int AdvertisedUrlsMax = 128;

    private readonly Examination _examination;
    private readonly ConcurrentQueue<Task> _tasks = [];

    // Guards the two collections.
    private readonly Lock _gate = new();
    private readonly List<EndpointObserver> _observers = [];
    private readonly Dictionary<string, Task<PeerPortObservation>> _peerPorts = new(StringComparer.Ordinal);

    private ClusterObserver(Examination examination) => _examination = examination;

    private ExaminationClock Clock => _examination.Clock;

    /// <exception cref="OperationCanceledException">The caller canceled. The deadline is not an error.</exception>
    public static async Task<Observations> ObserveAsync(
        EtcdClientOptions client, ObserverOptions options, CancellationToken cancellation)
    {
        using var clock = new ExaminationClock(options, client.Time, cancellation);
        var observations = await new ClusterObserver(new Examination(client, options, clock)).RunAsync();
        cancellation.ThrowIfCancellationRequested();
        return observations;
    }

    /// <summary>Asks the members of a list, unless they are asked already.</summary>
    /// <param name="members">The list.</param>
    /// <param name="reached">The ID of a member whose client port needs no second connection.</param>
    internal void Discover(IReadOnlyList<ListedMember> members, string? reached)
    {
        lock (_gate)
        {
            foreach (var member in members.Where(one => one.Id != reached))
            {
                foreach (var url in member.ClientUrls)
                {
                    StartOnce(url, isGuessed: false);
                }

                // A load balancer may never choose this member, which usually listens beside its peer port too.
                if (EndpointText.SharesUrls(member, members) && member.PeerUrls is [var peer, ..])
                {
                    var scheme = _examination.UsesTls(member.ClientUrls[0]) ? "https" : "http";
                    StartOnce($"{scheme}://{EndpointText.Host(peer)}:2379", isGuessed: true);
                }
            }
        }

        foreach (var url in members.SelectMany(static one => one.PeerUrls))
        {
            AskPeerPort(url);
        }
    }

    internal void AskPeerPort(string url)
    {
        lock (_gate)
        {
            var address = EndpointText.Address(url);
            if (_peerPorts.Count < AdvertisedUrlsMax && !_peerPorts.ContainsKey(address))
            {
                _tasks.Enqueue(_peerPorts[address] = Task.Run(() => ProbeAsync(url), CancellationToken.None));
            }
        }
    }

    private async Task<Observations> RunAsync()
    {
        var observations = new Observations { Time = Clock.Start, Endpoints = [] };
        CertificateReader.AddOwn(observations, _examination.Client);
        lock (_gate)
        {
            foreach (var endpoint in _examination.Client.Endpoints.Distinct(StringComparer.Ordinal))
            {
                Start(endpoint, isGiven: true);
            }
        }

        _examination.Options.PeerUrls.ToList().ForEach(AskPeerPort);
        try
        {
            _tasks.Enqueue(_examination.Options.ComparesData ? ProbeHashesAsync() : Task.CompletedTask);
            _tasks.Enqueue(_examination.Options.ComparesData ? ProbeSecretsAsync(observations) : Task.CompletedTask);
            _tasks.Enqueue(_examination.Options.ComparesData ? ProbeKindsAsync(observations) : Task.CompletedTask);
            _tasks.Enqueue(ProbeWritesAsync(observations));

            // A task starts those for the members that it finds before it ends.
            while (_tasks.TryDequeue(out var task))
            {
                await task;
            }

            observations.Endpoints = [.. Meant().Select(static one => one.Seen)];
            observations.PeerPorts = await Task.WhenAll(_peerPorts.Values);
            return observations;
        }
        finally
        {
            await Task.WhenAll(Observers().Select(static one => one.DisposeAsync().AsTask()));
        }
    }

    private EndpointObserver[] Observers()
    {
        lock (_gate)
        {
            return [.. _observers];
        }
    }

    // A guess may have found nothing, or another cluster.
    private List<EndpointObserver> Meant()
    {
        var all = Observers();
        var clusters = all.Where(static one => !one.Seen.IsGuessed).SelectMany(static one => one.Seen.Statuses)
            .Select(static status => status.ClusterId).ToList();
        return [.. all.Where(one => !one.Seen.IsGuessed || one.Seen.Statuses.Any(s => clusters.Contains(s.ClusterId)))];
    }

    private void StartOnce(string url, bool isGuessed)
    {
        if (_observers.Count < _examination.Client.Endpoints.Count + AdvertisedUrlsMax
            && !_observers.Exists(one => EndpointText.Address(one.Seen.Endpoint) == EndpointText.Address(url)))
        {
            Start(url, isGiven: false, isGuessed);
        }
    }

    private void Start(string endpoint, bool isGiven, bool isGuessed = false)
    {
        var examination = isGiven ? _examination
            : isGuessed ? _examination.WithoutPassword()
            : _examination.ForAdvertised(endpoint);
        var observer = new EndpointObserver(endpoint, isGiven, examination, this) { Seen = { IsGuessed = isGuessed } };
        _observers.Add(observer);
        observer.Start();
        _tasks.Enqueue(observer.Run);
    }

    private async Task<PeerPortObservation> ProbeAsync(string url)
    {
        var seen = await PeerPortProbe.RunAsync(url, _examination);

        // The peer port is the source of the list only while no client port has given one.
        await WaitForFirstRoundsAsync(Clock.FirstRoundEnd);
        if (Array.TrueForAll(Observers(), static one => one.Seen.MemberLists.Count == 0))
        {
            Discover(seen.Members, reached: null);
        }

        return seen;
    }

    private async Task WaitForFirstRoundsAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested
            && Array.Find(Observers(), static one => !one.FirstRound.IsCompleted) is { } waiting)
        {
            await waiting.FirstRound.WaitAsync(end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // One entry for each member that has answered, in the cluster with the most answers.
    private List<(EndpointObserver Observer, StatusSample Status)> Answering() => Meant()
        .Where(static one => one.Seen.Statuses is [{ ClusterId.Length: > 0 }, ..])
        .Select(static one => (Observer: one, Status: one.Seen.Statuses[0]))
        .OrderByDescending(static one => one.Observer.Seen.Metrics.Count > 0)
        .DistinctBy(static one => (one.Status.ClusterId, one.Status.MemberId))
        .GroupBy(static one => one.Status.ClusterId, StringComparer.Ordinal)
        .MaxBy(static cluster => cluster.Count())?.ToList() ?? [];

    private async Task ProbeHashesAsync()
    {
        var probe = new HashProbe(_examination);
        foreach (var end in new[] { Clock.Halfway, Clock.LastRound })
        {
            await WaitForFirstRoundsAsync(end);
            await probe.RunAsync(Answering());
        }
    }

    private async Task ProbeSecretsAsync(Observations observations)
    {
        if (await ChooseAsync(prefersLeader: false) is { } line)
        {
            (var sample, observations.SecretsFailure) = await line.AskAsync(SecretProbe.RunAsync, Clock.LastRound);
            observations.Secrets = sample is { Count: > 0 } ? sample : null;
        }
    }

    private async Task ProbeKindsAsync(Observations observations)
    {
        if (await ChooseAsync(prefersLeader: false) is { } line)
        {
            (var kinds, observations.LargestKindFailure) = await line.AskAsync(
                (client, token) => new KindProbe(client, token).RunAsync(Clock), Clock.Deadline);
            observations.LargestKind = kinds?.FirstOrDefault();
        }
    }

    // The leader is never behind, and an old stream of events would make the rates too high.
    private async Task ProbeWritesAsync(Observations observations) => observations.Writes =
        await ChooseAsync(prefersLeader: true) is { } line ? await WriteProbe.RunAsync(line, Clock) : null;

    // Returns a voter that has a leader; null if none has answered in time.
    private async Task<MemberLine?> ChooseAsync(bool prefersLeader)
    {
        foreach (var end in new[] { Clock.FirstRoundEnd, Clock.Halfway })
        {
            await WaitForFirstRoundsAsync(end);
            if (Answering().Where(static one => one.Status is { IsLearner: false, HasLeader: true })
                .OrderBy(one => one.Status.IsLeader != prefersLeader).ToList() is [var (chosen, _), ..])
            {
                return chosen.Line;
            }
        }

        return null;
    }
}
