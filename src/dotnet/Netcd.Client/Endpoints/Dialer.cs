using Netcd.Client.Calls;

namespace Netcd.Client.Endpoints;

/// <summary>
/// Finds an endpoint that accepts connections. While none is connected, it starts connecting to one endpoint after the
/// other at short intervals and takes the first that succeeds, so an endpoint that is down or hangs costs only one
/// interval. A long-lived client later connects to the other endpoints too, and spreads its calls over all of them.
/// Thread safe.
/// </summary>
internal sealed class Dialer(EtcdClientOptions options, EndpointSet endpoints, EndpointMonitor monitor)
{
    // Time that an endpoint gets to connect before the next one is tried as well.
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100);

    // Number of intervals that other endpoints get before a connected one that failed recently is used.
    private const int DoubtfulMoments = 10;

    // Commands such as etcdctl end sooner, so they open only one connection.
    private static readonly TimeSpan SpreadAfter = TimeSpan.FromSeconds(1);

    private readonly long _began = options.Time.GetTimestamp();

    /// <param name="avoid">The endpoint where the call has just failed. It is used only if no other becomes available
    /// soon.</param>
    /// <param name="failsFast">Whether to fail at once if no endpoint can be reached.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="EtcdException">No endpoint can be reached, and <paramref name="failsFast"/> is
    /// true.</exception>
    public async ValueTask<EndpointState> NextAsync(
        EndpointState? avoid, bool failsFast, CancellationToken cancellation)
    {
        for (var moments = 0; ; moments++)
        {
            if (TryTake(avoid, out var unconnected, out var doubtful) is { } state)
            {
                return state;
            }

            unconnected?.BeginConnecting(endpoints);
            var connecting = endpoints.Connecting();
            if (doubtful is not null && (moments == DoubtfulMoments || connecting.Count == 0))
            {
                return doubtful;
            }

            if (connecting.Count == 0 && failsFast && endpoints.LastUnreachable is { Problem: { } problem } last)
            {
                throw new EtcdException(StatusCode.Unavailable, DialErrors.TextOf(last.Endpoint, problem), problem);
            }

            connecting.Add(Task.Delay(Moment, options.Time, cancellation));
            await Task.WhenAny(connecting).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    // Returns the next endpoint that is connected and healthy, or null. Then there may be an endpoint to connect to,
    // and a doubtful one: connected, but its last call failed, or it is set aside. Members that hang keep their
    // connections open.
    private EndpointState? TryTake(
        EndpointState? avoid, out EndpointState? unconnected, out EndpointState? doubtful)
    {
        unconnected = null;
        doubtful = null;
        var now = options.Time.GetTimestamp();
        var (all, first) = endpoints.Turn();
        for (var i = 0; i < all.Length; i++)
        {
            var state = all[(int)((first + (uint)i) % (uint)all.Length)];
            if (state.RetryAt > now)
            {
                continue;
            }

            if (!state.Channel.IsConnected)
            {
                unconnected ??= state.IsConnecting ? null : state;
                continue;
            }

            if (state.IsAside)
            {
                monitor.Check(state);
            }

            if (state == avoid || state.Pause != TimeSpan.Zero || (state.IsAside && !state.IsLikeAll))
            {
                doubtful = doubtful is null || (doubtful.IsAside && !state.IsAside) ? state : doubtful;
                continue;
            }

            if (unconnected is not null && options.Time.GetElapsedTime(_began, now) > SpreadAfter)
            {
                unconnected.BeginConnecting(endpoints);
            }

            return state;
        }

        return null;
    }
}
