using Netcd.Conformance.ClientLibrary;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Auth;

/// <summary>The member itself revokes expired leases, so this must not depend on tokens.</summary>
public sealed class LeaseExpiryTests
{
    [Theory]
    [InlineData("simple")]
    [InlineData("a public key only")]
    public async Task A_lease_expires_after_a_restart_with_auth_on(string tokens)
    {
        using var directory = new TemporaryDirectory();
        var data = directory.File("data");
        var (client, peer) = (FreePorts.Take(), FreePorts.Take());
        await using (var before = await EtcdServer.StartAsync(ServerKind.Netcd, data, client, peer))
        {
            // The lease comes last, so that it does not expire before the restart on a busy machine.
            string[] lines =
            [
                "user add root:pw", "user grant-role root root", "auth enable", "--user=root:pw lease grant 5",
            ];
            foreach (var line in lines)
            {
                _ = (await ProcessRunner.RunAsync(
                    Programs.NetcdCtl, [$"--endpoints={before.ClientUrl}", .. line.Split(' ')])).Success;
            }

            await before.StopAsync();
        }

        var keys = JwtKeys.Write(directory.Path, "RS256");
        string[] flags = tokens == "simple" ? [] : [$"--auth-token=jwt,pub-key={keys.PublicFile},sign-method=RS256"];
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, data, client, peer, flags);
        using var http = new HttpClient();
        await OneMember.UntilAsync(async () =>
            (await http.GetStringAsync($"{server.ClientUrl}/metrics"))
            .Contains("\netcd_debugging_lease_revoked_total 1\n", StringComparison.Ordinal));
    }
}
