using System.Net.Sockets;
using Netcd.Conformance.Cluster;

namespace Netcd.Conformance.Scenes.Supervisors;

/// <summary>A StatefulSet with the policy OrderedReady, whose only probe is one of readiness: TCP on the client port.</summary>
internal sealed class StatefulSet : Supervisor
{
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(1);

    public override async Task<bool> MayStartAsync(IEnumerable<ManagedMember> earlier) =>
        (await Task.WhenAll(earlier.Select(IsReadyAsync))).All(static isReady => isReady);

    public override Task WatchAsync(ManagedMember member, Action? launch, CancellationToken over)
    {
        launch?.Invoke();
        return Task.Delay(Timeout.Infinite, over);
    }

    public override string ToString() => "StatefulSet";

    private static async Task<bool> IsReadyAsync(ManagedMember member)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var limit = new CancellationTokenSource(ProbeLimit);
        var url = new Uri(member.ClientUrl);
        try
        {
            await socket.ConnectAsync(url.Host, url.Port, limit.Token);
            return true;
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
