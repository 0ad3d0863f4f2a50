using Netcd.Base;

namespace Netcd.Server.Loops.Shared;

/// <summary>Ends a member that was removed from its cluster. Thread safe.</summary>
internal sealed class Leaving(MemberCore core) : IDisposable
{
    private ITimer? _leaving;

    public void Dispose() => _leaving?.Dispose();

    /// <summary>
    /// Called when this member was removed from the cluster. It continues for a second, so that the others learn of the
    /// change from it; then the process is told to stop it. Source: stopWithDelay of etcd's server.go.
    /// </summary>
    internal void Begin()
    {
        if (!core.State.TryRemove())
        {
            return;
        }

        core.Log(
            RaftLogLevel.Warning,
            "server error",
            ("error", "the member has been permanently removed from the cluster"));
        core.Log(
            RaftLogLevel.Warning, "data-dir used by this member must be removed", ("path", core.Options.DataDirectory));
        _leaving = core.Options.Time.CreateTimer(
            static state => ((MemberOptions)state!).OnRemoved?.Invoke(), // Always the options.
            core.Options,
            TimeSpan.FromSeconds(1),
            Timeout.InfiniteTimeSpan);
    }
}
