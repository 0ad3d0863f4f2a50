using System.Diagnostics;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Neighbours;

/// <summary>
/// The second client. It reads, writes, renews a lease and checks health, each on a thread of its own. It runs in its
/// own process, so that the greedy client's garbage collections do not count as its waits.
/// </summary>
internal sealed class Bystander : IDisposable
{
    private const int LeaseSeconds = 5;
    private const string LeasedKey = "bystander/alive";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    // At least as many as netcd has socket threads.
    private static readonly int Connections = Math.Clamp(Environment.ProcessorCount / 2, 2, 8);

    private readonly RawConnection[] _connections;
    private readonly HttpClient _http = new();
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _startedAt = [];
    private BystanderReport _seen = BystanderReport.Empty;
    private volatile bool _isStopped;

    private Bystander(int port, Uri health, bool isProxied, string token)
    {
        (string, string)[] login = token == "" ? [] : [("token", token)];
        _connections = [.. Enumerable.Range(0, Connections).Select(_ => new RawConnection(port, int.MaxValue, login))];
        var lease = Requests.Grant(_connections[0], LeaseSeconds);
        _connections[0].Call("KV/Put", Requests.Put(LeasedKey, 1, lease));
        var renewals = Array.ConvertAll(_connections, connection => connection.Open("Lease/LeaseKeepAlive"));
        var read = Requests.Get(LeasedKey);
        Repeat("read", turn =>
            RangeResponse.Parser.ParseFrom(Call(turn, "KV/Range", read).Last).Count > 0);
        Repeat("write", turn => Call(turn, "KV/Put", Requests.Put("bystander/put", 16)).HasEnded);

        // A proxy answers a renewal only when it next renews the lease itself, which takes up to 2 s even when idle.
        Repeat("renewal", turn => Requests.Renew(_connections[turn], renewals[turn], lease), isTimed: !isProxied);
        Repeat("health", _ =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, health);
            using var response = _http.Send(request);
            return response.EnsureSuccessStatusCode().IsSuccessStatusCode;
        });
    }

    /// <summary>Answers each command of a <see cref="BystanderProcess"/> with a report, until the input ends.</summary>
    public static void Serve()
    {
        Bystander? current = null;
        while (Console.In.ReadLine()?.Split(' ') is { } command)
        {
            if (command is not ["report"])
            {
                current?.Dispose();
                current = command is ["start", var port, var health, var isProxied, var token]
                    ? new Bystander(int.Parse(port), new Uri(health), bool.Parse(isProxied), token) : null;
            }

            Console.Out.WriteLine(JsonSerializer.Serialize(current?.Report() ?? BystanderReport.Empty));
        }
    }

    public void Dispose()
    {
        _isStopped = true;
        Array.ForEach(_connections, connection => connection.Dispose());
        _http.Dispose();
    }

    private static BystanderReport Waited(string operation, long since) =>
        new(0, Stopwatch.GetElapsedTime(since).TotalMilliseconds, operation, IsLeaseLost: false, null);

    // Like etcd's client, this repeats a call that a change of permissions has overtaken.
    private RawCall Call(int turn, string method, IMessage request)
    {
        while (true)
        {
            var call = _connections[turn].Finish(_connections[turn].Start(method, request));
            if (call.Error?.Contains("revision of auth store is old") != true)
            {
                call.ExpectSuccess();
                return call;
            }
        }
    }

    private BystanderReport Report()
    {
        lock (_lock)
        {
            var report = _startedAt.Aggregate(_seen, (sum, open) => sum.Add(Waited(open.Key, open.Value)));
            _seen = BystanderReport.Empty;
            return report;
        }
    }

    // The operation gets the number of a connection, and returns false if it finds the lease lost.
    private void Repeat(string name, Func<int, bool> operation, bool isTimed = true) => new Thread(() =>
    {
        for (var turn = 0; !_isStopped; turn = (turn + 1) % Connections)
        {
            var (start, isLost, error) = (Stopwatch.GetTimestamp(), false, (string?)null);
            lock (_lock)
            {
                if (isTimed)
                {
                    _startedAt[name] = start;
                }
            }

            try
            {
                isLost = !operation(turn);
            }
            catch (Exception problem) when (Scene.IsClientFailure(problem))
            {
                error = $"{name}: {problem.Message}";
            }

            lock (_lock)
            {
                var waited = _startedAt.Remove(name) ? Waited(name, start) : BystanderReport.Empty;
                _seen = _seen.Add(waited with { Operations = 1, IsLeaseLost = isLost, Error = error });
            }

            Thread.Sleep(Pause);
        }
    }) { IsBackground = true }.Start();
}
