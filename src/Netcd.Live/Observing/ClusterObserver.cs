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
    private const int AdvertisedEndpointsMax = 128;

    private readonly EtcdClientOptions _client;
    private readonly ExaminationClock _clock;

    // Guards _observers.
    private readonly Lock _gate = new();
    private readonly List<EndpointObserver> _observers = [];
    private readonly ConcurrentQueue<Task> _tasks = [];

    private ClusterObserver(EtcdClientOptions client, ExaminationClock clock)
    {
        _client = client;
        _clock = clock;
    }

    /// <exception cref="OperationCanceledException">The caller canceled. The deadline is not an error.</exception>
    public static async Task<Observations> ObserveAsync(
        EtcdClientOptions client, ObserverOptions options, CancellationToken cancellation)
    {
        using var clock = new ExaminationClock(options, client.Time, cancellation);
        var observations = await new ClusterObserver(client, clock).RunAsync();
        cancellation.ThrowIfCancellationRequested();
        return observations;
    }

    private async Task<Observations> RunAsync()
    {
        try
        {
            lock (_gate)
            {
                foreach (var endpoint in _client.Endpoints.Distinct(StringComparer.Ordinal))
                {
                    Start(endpoint, isGiven: true);
                }
            }

            // An observer starts those of the other members before it ends.
            while (_tasks.TryDequeue(out var task))
            {
                await task;
            }

            return new Observations { Time = _clock.Start, Endpoints = [.. _observers.Select(static one => one.Seen)] };
        }
        finally
        {
            await Task.WhenAll(_observers.Select(static one => one.DisposeAsync().AsTask()));
        }
    }

    private void Start(string endpoint, bool isGiven)
    {
        var observer = new EndpointObserver(endpoint, isGiven, _client, _clock, Discover);
        _observers.Add(observer);
        _tasks.Enqueue(Task.Run(observer.RunAsync, CancellationToken.None));
    }

    private void Discover(IEnumerable<ListedMember> members)
    {
        lock (_gate)
        {
            foreach (var url in members.SelectMany(static member => member.ClientUrls))
            {
                var address = EndpointText.Address(url);
                if (_observers.Count < _client.Endpoints.Count + AdvertisedEndpointsMax
                    && !_observers.Exists(one => EndpointText.Address(one.Seen.Endpoint) == address))
                {
                    Start(url, isGiven: false);
                }
            }
        }
    }
}
