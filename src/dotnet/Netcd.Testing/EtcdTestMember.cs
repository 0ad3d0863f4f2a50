using Netcd.Daemon.Flags;
using Netcd.Server;

namespace Netcd.Testing;

/// <summary>A member of an <see cref="EtcdTestCluster"/>. It keeps its address and data while it is stopped.</summary>
public sealed class EtcdTestMember
{
    private readonly Lock _lock = new();
    private readonly Func<MemberLife> _newRun;
    private volatile MemberLife? _run;
    private Exception? _earlierFailure;
    private bool _isClosed;

    internal EtcdTestMember(
        string endpoint, FlagValues flags, MemberStorage storage, TimeProvider clock, EtcdTestClusterOptions options)
    {
        Name = flags.Text("name");
        Endpoint = endpoint;
        DataDirectory = options.OnDisk ? storage.Path : null;
        _newRun = () => new MemberLife(flags, member => storage.Apply(member) with { ExpiryTime = clock }, options.Log);
    }

    /// <summary>The name in the list of members: <c>member-1</c>, <c>member-2</c> and so on.</summary>
    public string Name { get; }

    /// <summary>The URL for any client of etcd, such as <c>http://127.0.0.1:23790</c>.</summary>
    public string Endpoint { get; }

    /// <summary>The data directory; null for a member in memory.</summary>
    public string? DataDirectory { get; }

    /// <summary>False if the member was stopped, has failed, or was removed from the cluster.</summary>
    public bool IsRunning => Server is not null;

    internal Member? Server => _run?.Member;

    internal Exception? Failure => _earlierFailure ?? _run?.Failure;

    /// <summary>
    /// Starts the member unless it runs, and waits until it serves clients. That needs a quorum, so start several
    /// stopped members together, with <see cref="Task.WhenAll(Task[])"/>.
    /// </summary>
    /// <param name="cancellationToken">Ends the wait, but does not stop the member.</param>
    /// <exception cref="InvalidOperationException">The member cannot start.</exception>
    /// <exception cref="TimeoutException">There was no quorum for a minute.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => QuorumWait.RunAsync(
        async limit =>
        {
            if (_run is { IsStopping: true } previous)
            {
                await previous.Ended;
            }

            await BeginRun().ServingAsync().WaitAsync(limit);
        },
        cancellationToken);

    /// <summary>
    /// Stops the member and closes its connections at once. If it was the leader, the others elect another one.
    /// </summary>
    public Task StopAsync()
    {
        var run = _run;
        run?.BeginStop();
        return run?.Ended ?? Task.CompletedTask;
    }

    /// <summary>Returns the current run, or a new one if that has ended.</summary>
    internal MemberLife BeginRun()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(EtcdTestCluster));
            _earlierFailure = Failure;
            return _run is { Ended.IsCompleted: false } run ? run : _run = _newRun();
        }
    }

    internal Task CloseAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
            return StopAsync();
        }
    }
}
