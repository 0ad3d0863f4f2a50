using Netcd.Conformance.Cluster;
using Netcd.Conformance.Histories;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Scenes.Supervisors;

/// <summary>A member under its supervisor. Only this starts the member's processes. Thread safe.</summary>
/// <param name="member">The member.</param>
/// <param name="supervisor">The rules.</param>
/// <param name="earlier">Returns the members with lower numbers.</param>
/// <param name="launched">Called after each start of a process.</param>
internal sealed class Service(
    ManagedMember member, Supervisor supervisor, Func<IEnumerable<ManagedMember>> earlier, Action launched) : IAsyncDisposable
{
    private const int ExitAtSigterm = 128 + 15;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly List<EtcdServer> _processes = [];
    private CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private volatile EtcdServer? _crashed;
    private int _holds;

    public ManagedMember Member => member;

    /// <summary>How often a process has exited by itself, or was ended by the supervisor.</summary>
    public int Exits { get; private set; }

    /// <summary>The last log lines of the first such process.</summary>
    public string LastWords { get; private set; } = "";

    public string Log => string.Join("== the next process\n", _processes.Select(static process => process.Log));

    /// <summary>Takes over a running member, or starts it.</summary>
    public void Start() => _running = RunAsync(_stop.Token);

    /// <summary>Ends the process, and starts none until <see cref="ReleaseAsync"/>.</summary>
    /// <param name="isOrderly">Whether it gets SIGTERM first.</param>
    public async Task HoldAsync(bool isOrderly)
    {
        await _turn.WaitAsync();
        try
        {
            if (_holds++ == 0)
            {
                await _stop.CancelAsync();
                await _running;
                await EndProcessAsync(isOrderly ? supervisor.Grace : TimeSpan.Zero);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    public async Task ReleaseAsync()
    {
        await _turn.WaitAsync();
        if (--_holds == 0)
        {
            _stop.Dispose();
            _stop = new CancellationTokenSource();
            Start();
        }

        _turn.Release();
    }

    /// <summary>Kills the process behind the supervisor's back, as the kernel does for a lack of memory.</summary>
    public Task CrashAsync()
    {
        _crashed = member.Server;
        return SignalAsync("KILL");
    }

    /// <summary>Sends a signal, unless the process has exited.</summary>
    public Task SignalAsync(string signal) =>
        member.IsRunning ? ProcessRunner.RunAsync("kill", [$"-{signal}", $"{member.Server.ProcessId}"]) : Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await HoldAsync(isOrderly: false);
        foreach (var process in _processes)
        {
            await process.DisposeAsync();
        }
    }

    private async Task RunAsync(CancellationToken stop)
    {
        try
        {
            if (member.IsRunning)
            {
                _processes.Add(member.Server);
            }

            while (!member.IsRunning && !await supervisor.MayStartAsync(earlier()))
            {
                await Task.Delay(Poll, stop);
            }

            for (var restarts = 0; supervisor.PauseAfter(await SuperviseAsync(stop), restarts) is { } pause; restarts++)
            {
                await Task.Delay(pause, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The member is held.
        }
    }

    // Returns whether the process has failed.
    private async Task<bool> SuperviseAsync(CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = supervisor.WatchAsync(member, member.IsRunning ? null : Launch, over.Token);
        while (member.IsRunning && !watching.IsCompleted && !stop.IsCancellationRequested)
        {
            await Task.Delay(Poll, CancellationToken.None);
        }

        var isCondemned = watching.IsCompletedSuccessfully;
        await over.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (watching.IsFaulted ? watching : Task.CompletedTask);
        stop.ThrowIfCancellationRequested();

        await EndProcessAsync(supervisor.Grace, stop);
        var code = await member.Server.WaitForExitAsync();
        if (_crashed != member.Server && Exits++ == 0)
        {
            LastWords = $"  {member} {(isCondemned ? $"was ended by {supervisor}" : $"exited with {code}")}:\n{HistoryResult.Excerpt(member.Server.Log)}\n";
        }

        return isCondemned || code is not (0 or ExitAtSigterm);
    }

    private void Launch()
    {
        member.Launch();
        _processes.Add(member.Server);
        launched();
    }

    private async Task EndProcessAsync(TimeSpan grace, CancellationToken stop = default)
    {
        await (grace > TimeSpan.Zero ? SignalAsync("TERM") : Task.CompletedTask);
        for (var end = DateTime.UtcNow + grace; member.IsRunning && DateTime.UtcNow < end;)
        {
            await Task.Delay(Poll / 5, stop);
        }

        await (member.IsRunning ? member.KillAsync() : Task.CompletedTask);
    }
}
