using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Salvage;

/// <summary>A member on which a test makes its own writes and damage.</summary>
internal sealed class LoneMember(ServerKind kind) : IDisposable
{
    private readonly TemporaryDirectory _root = new();
    private readonly int _clientPort = FreePorts.Take();
    private readonly int _peerPort = FreePorts.Take();

    public string Data => _root.File("data");

    public string Database => Data + "/member/snap/db";

    public string Segment => Directory.GetFiles(Data + "/member/wal", "*.wal").Max(StringComparer.Ordinal)!;

    public string File(string name) => _root.File(name);

    public static async Task FillAsync(V3Client client, string prefix, int count)
    {
        for (var number = 0; number < count; number++)
        {
            await client.PutAsync($"{prefix}{number:000}", $"value of {prefix}{number:000} {new string('v', 200)}");
        }
    }

    /// <summary>Starts it, and stops it in good order.</summary>
    public async Task RunAsync(Func<V3Client, Task> work, params string[] flags)
    {
        await using var server = await EtcdServer.StartAsync(kind, Data, _clientPort, _peerPort, [.. Victim.QuickFlags, .. flags]);
        using var client = new V3Client(server.ClientUrl);
        await work(client);
        await server.StopAsync();
        LogFile.AvoidEndOfBlock(_root.Path);
    }

    /// <summary>Runs the printed restore, and starts a member on the result.</summary>
    public async Task RunRestoredAsync(Salvaged salvaged, ServerKind next, Func<V3Client, Task> work)
    {
        await salvaged.RestoreAsync();
        await using var server = await EtcdServer.StartAsync(next, Data + ".restored", _clientPort, _peerPort, Victim.QuickFlags);
        using var client = new V3Client(server.ClientUrl);
        await work(client);
    }

    public Task<ProcessResult> CtlAsync(string line) =>
        ProcessRunner.RunAsync(Programs.GoEtcdctl, [$"--endpoints=http://127.0.0.1:{_clientPort}", .. line.Split(' ')]);

    /// <summary>Begins a new log on the same database, so that the earlier writes are only there.</summary>
    public async Task ForgetLogAsync()
    {
        Directory.Move(Data, File("before"));
        var peer = $"http://127.0.0.1:{_peerPort}";
        string[] flags = [$"--data-dir={Data}", "--name=m1", $"--initial-cluster=m1={peer}", $"--initial-advertise-peer-urls={peer}"];
        _ = (await ProcessRunner.RunAsync(Programs.GoEtcdutl, ["snapshot", "restore", "--skip-hash-check", File("before/member/snap/db"), .. flags])).Success;
        Directory.Delete(File("before"), recursive: true);
    }

    public void Dispose() => _root.Dispose();
}
