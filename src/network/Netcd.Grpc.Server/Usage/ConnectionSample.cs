using Netcd.Base.TestBuilds;
using Netcd.Grpc.Counting;

namespace Netcd.Grpc.Server.Usage;

/// <summary>
/// Counts what connections do until it is disposed. It includes those that open or close meanwhile, because a client
/// that connects for each request would otherwise stay unseen.
/// </summary>
public sealed class ConnectionSample : IDisposable
{
    private readonly OpenConnections _all;
    private readonly ConnectionUsage[] _first;
    private readonly List<ConnectionUsage> _later = [];
    private UsageCounts[] _firstCounts = [];

    internal ConnectionSample(OpenConnections all, ConnectionUsage[] open) => (_all, _first) = (all, open);

    /// <summary>Connections that have opened beyond <see cref="SampledOpeningsMax"/>.</summary>
    public long Uncounted { get; private set; }

    /// <summary>Keeps a sample below 20 MB.</summary>
    public static int SampledOpeningsMax => Knob.Of(64 * 1024, least: 1);

    /// <summary>Ends the sample, and returns each connection with what it has done.</summary>
    public IEnumerable<(ConnectionUsage Connection, UsageCounts Counts)> End()
    {
        Dispose();
        return _first.Select((one, index) => (one, UsageCounts.Of(one).Since(_firstCounts[index])))
            .Concat(_later.Select(static one => (one, UsageCounts.Of(one))));
    }

    public void Dispose() => _all.End(this);

    internal void ReadFirstCounts() => _firstCounts = Array.ConvertAll(_first, UsageCounts.Of);

    // Under the lock of all connections.
    internal void OnOpened(ConnectionUsage connection)
    {
        if (_later.Count < SampledOpeningsMax)
        {
            _later.Add(connection);
        }
        else
        {
            Uncounted++;
        }
    }
}
