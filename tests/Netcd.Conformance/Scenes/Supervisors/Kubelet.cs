using Netcd.Conformance.Cluster;

namespace Netcd.Conformance.Scenes.Supervisors;

/// <summary>The kubelet with the probes of kubeadm's static pod.</summary>
internal sealed class Kubelet(string name, string startup, string liveness) : Supervisor
{
    private const int StartupFailuresMax = 24;
    private const int LivenessFailuresMax = 8;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly HttpClient Probes = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(15) };

    public override async Task WatchAsync(ManagedMember member, Action? launch, CancellationToken over)
    {
        launch?.Invoke();
        var hasStarted = launch is null;
        using var timer = new PeriodicTimer(Period);
        for (var failures = 0; failures < (hasStarted ? LivenessFailuresMax : StartupFailuresMax);)
        {
            await timer.WaitForNextTickAsync(over);
            var hasPassed = await PassesAsync(member, hasStarted ? liveness : startup, over);
            (hasStarted, failures) = hasPassed ? (true, 0) : (hasStarted, failures + 1);
        }
    }

    public override string ToString() => name;

    private static async Task<bool> PassesAsync(ManagedMember member, string page, CancellationToken over)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{new Uri(member.ClientUrl).Host}:{ProbePort}{page}");
        request.Headers.ConnectionClose = true;
        try
        {
            using var answer = await Probes.SendAsync(request, over);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception problem) when (problem is HttpRequestException or TaskCanceledException && !over.IsCancellationRequested)
        {
            return false;
        }
    }
}
