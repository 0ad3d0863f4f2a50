using System.Diagnostics;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Auth;

/// <summary>
/// Measures the logins per second of a user whose password was already found correct, with the default cost of bcrypt,
/// compared with etcd in the same run. Also measures how other requests are affected while failing logins keep bcrypt
/// busy. This is <c>bench/run logins</c>. NETCD_LOGIN_SECONDS sets the duration.
/// </summary>
internal static class LoginRateProgram
{
    private const int SecondsDefault = 2;
    private const int Clients = 8;
    private const int Puts = 50;

    private static TimeSpan Time => TimeSpan.FromSeconds(Counts.Read("NETCD_LOGIN_SECONDS", SecondsDefault));

    public static async Task<int> RunAsync()
    {
        Console.WriteLine($"Go:    {await MeasureAsync(ServerKind.Go)}");
        Console.WriteLine($"netcd: {await MeasureAsync(ServerKind.Netcd)}");
        return 0;
    }

    private static async Task<LoginRate> MeasureAsync(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        var auth = new AuthCalls(client);
        await auth.AddUserAsync("alice", "alice-pw");
        await auth.EnableAsync();
        var first = await TimeAsync(() => auth.LoginAsync("alice", "alice-pw"));
        var again = await TimeAsync(() => auth.LoginAsync("alice", "alice-pw"));
        var wrong = await TimeAsync(() => RefuseAsync(auth));
        var count = await RepeatAsync(() => auth.LoginAsync("alice", "alice-pw"), Time);
        using var flood = new CancellationTokenSource();
        var guesses = Enumerable.Range(0, Clients).Select(_ => GuessAsync(auth, flood.Token)).ToArray();
        var puts = new List<double>();
        for (var i = 0; i < Puts; i++)
        {
            puts.Add((await TimeAsync(() => auth.PutAsync("k"))).TotalMilliseconds);
        }

        await flood.CancelAsync();
        await Task.WhenAll(guesses);
        puts.Sort();
        return new LoginRate(
            count / Time.TotalSeconds, first.TotalMilliseconds, again.TotalMilliseconds, wrong.TotalMilliseconds,
            puts[Puts / 2], puts[Puts * 99 / 100]);
    }

    private static async Task<long> RepeatAsync(Func<Task> login, TimeSpan time)
    {
        var clock = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, Clients).Select(async _ =>
        {
            var count = 0L;
            while (clock.Elapsed < time)
            {
                await login();
                count++;
            }

            return count;
        }));
        return counts.Sum();
    }

    private static async Task GuessAsync(AuthCalls auth, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await RefuseAsync(auth);
        }
    }

    private static async Task RefuseAsync(AuthCalls auth) =>
        Assert.StartsWith(
            "InvalidArgument",
            await auth.AskAsync("Auth/Authenticate", new AuthenticateRequest { Name = "alice", Password = "guess" }));

    private static async Task<TimeSpan> TimeAsync(Func<Task> work)
    {
        var start = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(start);
    }
}
