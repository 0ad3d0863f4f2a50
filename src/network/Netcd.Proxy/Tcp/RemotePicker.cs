namespace Netcd.Proxy.Tcp;

/// <summary>
/// Chooses an endpoint for a connection, among those that answer and have the lowest priority number. Endpoints are
/// chosen according to their weights. Those without a weight are used in turn, and only rarely if others have a weight.
/// Source: pick in server/proxy/tcpproxy/userspace.go, which slightly prefers the first endpoint, and ignores
/// priorities among those without a weight. Thread safe.
/// </summary>
internal sealed class RemotePicker(IReadOnlyList<Remote> remotes, Random random)
{
    // An endpoint without a weight is chosen once in this many times if others have a weight.
    private const int UnweightedOneIn = 100;

    private int _turn;

    /// <summary>Returns null if no endpoint answers.</summary>
    public Remote? Pick()
    {
        var best = BestPriority();
        var weighted = new List<Remote>();
        var unweighted = new List<Remote>();
        foreach (var remote in remotes)
        {
            if (remote.IsActive && remote.Record.Priority == best)
            {
                (remote.Record.Weight > 0 ? weighted : unweighted).Add(remote);
            }
        }

        var takesUnweighted = weighted.Count == 0 || random.Next(UnweightedOneIn) == 0;
        return takesUnweighted && unweighted.Count > 0
            ? unweighted[(int)((uint)(Interlocked.Increment(ref _turn) - 1) % unweighted.Count)]
            : ByWeight(weighted);
    }

    private int BestPriority()
    {
        var best = int.MaxValue;
        foreach (var remote in remotes)
        {
            if (remote.IsActive && remote.Record.Priority < best)
            {
                best = remote.Record.Priority;
            }
        }

        return best;
    }

    private Remote? ByWeight(List<Remote> weighted)
    {
        if (weighted.Count == 0)
        {
            return null;
        }

        var left = random.Next(weighted.Sum(static remote => remote.Record.Weight));
        foreach (var remote in weighted)
        {
            left -= remote.Record.Weight;
            if (left < 0)
            {
                return remote;
            }
        }

        // Unreachable, because the random number is less than the sum of the weights.
        return weighted[^1];
    }
}
