using Netcd.Grpc.Counting;

namespace Netcd.Grpc.Server.Usage;

/// <summary>The connections of some listeners, for finding out who causes the load. Thread safe.</summary>
public sealed class OpenConnections
{
    /// <summary>Each sample keeps the counts of all connections, about 60 bytes for each.</summary>
    public const int SamplesMax = 16;

    private readonly Lock _gate = new();

    // Guarded by _gate.
    private readonly HashSet<ConnectionUsage> _open = [];
    private readonly List<ConnectionSample> _samples = [];

    public void Add(ConnectionUsage connection)
    {
        lock (_gate)
        {
            _open.Add(connection);
            foreach (var sample in _samples)
            {
                sample.OnOpened(connection);
            }
        }
    }

    public void Remove(ConnectionUsage connection)
    {
        connection.IsClosed = true;
        lock (_gate)
        {
            _open.Remove(connection);
        }
    }

    /// <summary>Begins to count; null if too many samples run. Its time grows with the number of connections.</summary>
    public ConnectionSample? TryBeginSample()
    {
        ConnectionSample sample;
        lock (_gate)
        {
            if (_samples.Count == SamplesMax)
            {
                return null;
            }

            _samples.Add(sample = new ConnectionSample(this, [.. _open]));
        }

        sample.ReadFirstCounts();
        return sample;
    }

    internal void End(ConnectionSample sample)
    {
        lock (_gate)
        {
            _samples.Remove(sample);
        }
    }
}
