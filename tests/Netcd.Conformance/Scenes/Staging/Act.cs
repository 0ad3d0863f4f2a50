using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Scenes.Staging;

/// <summary>What a fault has at hand in one run.</summary>
/// <param name="stage">The cluster.</param>
/// <param name="duration">How long the fault lasts.</param>
/// <param name="over">Canceled when the run ends.</param>
internal sealed class Act(Stage stage, TimeSpan duration, CancellationToken over)
{
    private static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(40);

    private readonly List<Task> _background = [];

    public Stage Stage => stage;

    public TimeSpan Duration => duration;

    public CancellationToken Over => over;

    /// <summary>The member that led when the scene began.</summary>
    public ManagedMember Leader => stage.Roles[0];

    /// <summary>A member that followed then, or the only member.</summary>
    public ManagedMember Follower => stage.Roles[1 % stage.Roles.Count];

    public ManagedMember OtherFollower => stage.Roles[2];

    /// <summary>A revision that the preparation has noted.</summary>
    public long Revision { get; set; }

    /// <summary>Work that goes on until <see cref="Over"/>.</summary>
    public Task Background => Task.WhenAll(_background);

    public void InBackground(Func<Task> work) => _background.Add(Task.Run(work, CancellationToken.None));

    public Task PauseAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), over);

    /// <summary>Begins a fault, and ends it after its duration.</summary>
    public async Task DuringAsync(Func<Task> begin, Func<Task> end)
    {
        await begin();
        await Task.Delay(duration, over);
        await end();
    }

    /// <summary>Begins and ends a fault again and again for its duration.</summary>
    public async Task AlternateAsync(Func<Task> begin, double badSeconds, Func<Task> end, double goodSeconds)
    {
        for (var until = DateTime.UtcNow + duration; DateTime.UtcNow < until; await PauseAsync(goodSeconds))
        {
            await begin();
            await PauseAsync(badSeconds);
            await end();
        }
    }

    public Task SignalAsync(string signal, params IEnumerable<ManagedMember> members) =>
        Task.WhenAll(members.Select(member => stage.ServiceOf(member).SignalAsync(signal)));

    public Task KillAsync(ManagedMember member) => stage.ServiceOf(member).HoldAsync(isOrderly: false);

    public Task StopAsync(ManagedMember member) => stage.ServiceOf(member).HoldAsync(isOrderly: true);

    public Task StartAsync(ManagedMember member) => stage.ServiceOf(member).ReleaseAsync();

    /// <summary>Stops a member in order, changes something, and starts it again.</summary>
    public async Task RestartAsync(ManagedMember member, Func<Task>? change = null)
    {
        await StopAsync(member);
        await (change?.Invoke() ?? Task.CompletedTask);
        await StartAsync(member);
    }

    /// <summary>Runs a command of real etcdctl once. Returns its output; null if it has failed.</summary>
    public async Task<string?> TryAsync(IEnumerable<ManagedMember> members, params string[] arguments)
    {
        string[] login = stage.Password is null ? [] : [$"--user=root:{stage.Password}"];
        var result = await ProcessRunner.RunAsync(
            Programs.GoEtcdctl, [$"--endpoints={string.Join(',', members.Select(static member => member.ClientUrl))}", .. login, .. arguments]);
        return result.ExitCode == 0 ? result.Output : null;
    }

    /// <summary>Repeats a step as an operator would, until it works. It counts against the cluster if it never does.</summary>
    public async Task<bool> InsistAsync(Func<Task<bool>> step)
    {
        for (var until = DateTime.UtcNow + CommandLimit; DateTime.UtcNow < until; await PauseAsync(1))
        {
            if (await step())
            {
                return true;
            }
        }

        stage.CountFailedCommand();
        return false;
    }

    public Task<bool> AwaitHealthAsync(ManagedMember member) =>
        InsistAsync(async () => await TryAsync([member], "endpoint", "health") is not null);
}
