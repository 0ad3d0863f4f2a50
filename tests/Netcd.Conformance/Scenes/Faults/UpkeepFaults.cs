using Netcd.Conformance.Scenes.Staging;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>Tokens that end, and what a member does about a database that has grown.</summary>
internal static class UpkeepFaults
{
    private const string Password = "secret";

    public static Fault ExpiringTokens { get; } = new("expiring tokens", Layer.Alone, act => Task.Delay(act.Duration, act.Over))
    {
        Duration = TimeSpan.FromSeconds(35),
        Flags = static stage => ["--bcrypt-cost=4", $"--auth-token=jwt,priv-key={Write(stage, "key", new string('k', 32))},sign-method=HS256,ttl=15s"],
        PrepareAsync = EnableAuthAsync,
    };

    public static Fault ForgottenTokens { get; } = ProcessFaults.RollingRestart with
    {
        Name = "rolling restart with simple tokens",
        Flags = static _ => ["--bcrypt-cost=4"],
        PrepareAsync = EnableAuthAsync,
    };

    public static Fault FreePages { get; } = new("compaction that frees most pages", Layer.Alone, async act =>
    {
        await act.InsistAsync(async () => await act.TryAsync([act.Leader], "compact", $"{act.Revision}") is not null);
        await Task.Delay(act.Duration, act.Over);
    })
    {
        Duration = TimeSpan.FromSeconds(30),
        NetcdFlags = static _ => ["--auto-defrag", "--auto-defrag-free-megabytes=10"],
        PrepareAsync = static async act =>
        {
            await BulkWrites.WriteAsync(act.Leader, 200, 200_000);
            act.Revision = (await act.Leader.Client.StatusAsync()).Header.Revision;
        },
    };

    public static Fault KeyFlood { get; } = new("flood of keys under a limited prefix", Layer.Alone, async act =>
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(act.Over);
        end.CancelAfter(act.Duration);
        await BulkWrites.WriteSteadilyAsync(act.Follower, 100, TimeSpan.FromMilliseconds(10), end.Token);
    })
    {
        NetcdFlags = static stage => [$"--key-limits={Write(stage, "key-limits", "bulk/ 5\n")}"],
    };

    private static string Write(Stage stage, string name, string text)
    {
        File.WriteAllText(stage.PathOf(name), text);
        return stage.PathOf(name);
    }

    private static async Task EnableAuthAsync(Act act)
    {
        var ctl = act.Stage.Cluster.Ctl();
        await ctl.OkAsync("user", "add", $"root:{Password}");
        await ctl.OkAsync("user", "grant-role", "root", "root");
        await ctl.OkAsync("auth", "enable");
        act.Stage.Password = Password;
    }
}
