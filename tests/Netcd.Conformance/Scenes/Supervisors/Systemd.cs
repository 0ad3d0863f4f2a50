using System.Net.Sockets;
using System.Text;
using Netcd.Conformance.Cluster;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Supervisors;

/// <summary>systemd with the unit of our Debian package, from which it reads its rules.</summary>
internal sealed class Systemd : Supervisor
{
    private const string DefaultTimeout = "90s";
    private const string Extend = "EXTEND_TIMEOUT_USEC=";

    private static readonly string[] Unit = File.ReadAllLines(Path.Combine(Fixtures.RepositoryRoot, "packaging", "debian", "server", "etcd.service"));

    public override TimeSpan Grace => TimeOf("TimeoutStopSec", DefaultTimeout);

    public override async Task WatchAsync(ManagedMember member, Action? launch, CancellationToken over)
    {
        Assert.Equal("notify", Setting("Type"));
        if (launch is null || await StartsInTimeAsync(member, launch, over))
        {
            await Task.Delay(Timeout.Infinite, over);
        }
    }

    public override TimeSpan? PauseAfter(bool hasFailed, int restarts) => Setting("Restart") switch
    {
        "on-failure" when !hasFailed => null,
        "on-failure" or "always" => TimeOf("RestartSec", "0s"),
        var other => throw new NotSupportedException($"Restart={other}"),
    };

    public override string ToString() => "systemd";

    private static string? Setting(string name) =>
        Unit.LastOrDefault(line => line.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

    private static TimeSpan TimeOf(string name, string byDefault) => (Setting(name) ?? byDefault) switch
    {
        "infinity" => TimeSpan.FromDays(1),
        var text => TimeSpan.FromSeconds(int.Parse(text.TrimEnd('s'))),
    };

    private static async Task<bool> StartsInTimeAsync(ManagedMember member, Action launch, CancellationToken over)
    {
        using var folder = new TemporaryDirectory();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(folder.File("notify")));
        member.OwnRunner = ["env", $"NOTIFY_SOCKET={folder.File("notify")}"];
        launch();

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(over);
        var end = DateTime.UtcNow + TimeOf("TimeoutStartSec", DefaultTimeout);
        var buffer = new byte[4096];
        try
        {
            while (true)
            {
                limit.CancelAfter(TimeSpan.FromTicks(Math.Max(0, (end - DateTime.UtcNow).Ticks)));
                var lines = Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, limit.Token)).Split('\n');
                if (lines.Contains("READY=1", StringComparer.Ordinal))
                {
                    return true;
                }

                end = lines.Where(static line => line.StartsWith(Extend, StringComparison.Ordinal))
                    .Select(static line => DateTime.UtcNow.AddMicroseconds(long.Parse(line[Extend.Length..]))).Append(end).Max();
            }
        }
        catch (OperationCanceledException) when (!over.IsCancellationRequested)
        {
            return false;
        }
    }
}
