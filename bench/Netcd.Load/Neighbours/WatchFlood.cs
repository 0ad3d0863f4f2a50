using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Neighbours;

/// <summary>Many watchers on one stream.</summary>
internal sealed class WatchFlood
{
    // A server may close a stream with 65,536 queued requests, and a proxy queues 1,024 answers.
    private const int RequestsInFlight = 1000;

    private readonly RawConnection _connection;
    private readonly RawCall _stream;
    private readonly List<long> _created = [];
    private int _cancelled;
    private int _progress;
    private long _events;

    /// <summary>Returns when all watchers are created.</summary>
    public WatchFlood(RawConnection connection, int count, Func<int, WatchRequest> create)
    {
        _connection = connection;
        _stream = connection.Open("Watch/Watch", OnMessage);
        SendAll(count, create, () => _created.Count);
        Requests.Expect(_cancelled, 0, "watchers were refused");
    }

    public void CancelAll() => SendAll(
        _created.Count, number => new() { CancelRequest = new() { WatchId = _created[number] } }, () => _cancelled);

    /// <summary>Sends the requests at once. A server may answer several with one response.</summary>
    public void RequestProgress(int count)
    {
        for (var number = 0; number < count; number++)
        {
            _connection.Send(_stream, new WatchRequest { ProgressRequest = new() });
        }

        var watchers = _created.Count;
        _connection.Send(_stream, WatchRows.Create("last"));
        _connection.WaitUntil(_stream, () => _progress > 0 && _created.Count > watchers);
    }

    public void Receive(long events)
    {
        _connection.WaitUntil(_stream, () => _events >= events || _cancelled > 0);
        Requests.Expect(_events, events, "events");
    }

    private void SendAll(int count, Func<int, WatchRequest> request, Func<int> answered)
    {
        for (var sent = 1; sent <= count; sent++)
        {
            _connection.Send(_stream, request(sent - 1));
            if (sent % (RequestsInFlight / 2) == 0)
            {
                _connection.WaitUntil(_stream, () => answered() >= sent - (RequestsInFlight / 2));
            }
        }

        _connection.WaitUntil(_stream, () => answered() >= count);
    }

    private void OnMessage(RawCall call)
    {
        var response = WatchRows.Parse(call);
        if (response.Created)
        {
            _created.Add(response.WatchId);
        }

        _cancelled += response.Canceled ? 1 : 0;
        _events += response.Events.Count;
        _progress += response is { Created: false, Canceled: false, Events.Count: 0 } ? 1 : 0;
    }
}
