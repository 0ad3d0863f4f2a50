using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>The published server has none of the test build's failpoints.</summary>
public sealed partial class NoFailpointsTests
{
    [Fact]
    public async Task The_server_ignores_the_variables_of_gofail()
    {
        using var directory = new TemporaryDirectory();
        var port = FreePorts.Take();
        await using var member = LocalMember.LaunchUnder(
            ["env", $"GOFAIL_HTTP=127.0.0.1:{port}", "GOFAIL_FAILPOINTS=raftBeforeSave=panic"], directory.File("data"));
        await member.WaitReadyAsync();
        using var client = new V3Client(member.ClientUrl);
        await client.PutAsync("key", "value");

        using var probe = new TcpClient();
        var refusal = await Assert.ThrowsAsync<SocketException>(() => probe.ConnectAsync(IPAddress.Loopback, port));
        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
    }

    [Fact]
    public void The_server_does_not_contain_their_names()
    {
        var list = File.ReadAllText(Path.Combine(Fixtures.RepositoryRoot, "tests/Netcd.Failpoints/FailpointNames.cs"));
        var names = Literal().Matches(list).Select(match => match.Groups[1].Value).ToList();
        Assert.Contains("raftBeforeSave", names);

        // In the form for the runtime, the names stay in the libraries. Only the main assembly is checked then.
        var program = File.ReadAllBytes(Programs.NetcdIsNative ? Programs.Netcd : Programs.Netcd + ".dll");

        // The native compiler packs the zeros at the end of a string, so the last byte is missing.
        bool Has(string text) => program.AsSpan().IndexOf(Encoding.Unicode.GetBytes(text).AsSpan(..^1)) >= 0;
        Assert.True(Has("ready to serve client requests"), "the search does not find the program's strings");
        Assert.Empty(names.Append("GOFAIL_").Where(Has));
    }

    [GeneratedRegex("\"(\\w+)\",")]
    private static partial Regex Literal();
}
