using System.ComponentModel;
using System.Net;
using Netcd.Daemon.Flags;

namespace Netcd.Daemon.Tests.Flags;

public sealed class DefaultHostTests
{
    private const string Peers = "--listen-peer-urls=http://0.0.0.0:7";
    private const string Clients = "--listen-client-urls=http://0.0.0.0:8";

    [Theory]
    [InlineData("192.0.2.1", "m=http://192.0.2.1:7 http://localhost:2379", Peers)]
    [InlineData("2001:db8::1", "m=http://[2001:db8::1]:7 http://localhost:2379", Peers)]
    [InlineData(null, "m=http://localhost:2380 http://localhost:2379", Peers, Clients)]
    [InlineData("192.0.2.1", "m=http://localhost:2380 http://192.0.2.1:8", Clients, "--advertise-client-urls=http://localhost:2379")]
    [InlineData("192.0.2.1", "m=http://a:1 http://192.0.2.1:8", Peers, Clients, "--initial-advertise-peer-urls=http://a:1")]
    [InlineData("192.0.2.1", "m=http://192.0.2.1:7 http://localhost:2379", Peers, "--initial-cluster=default=http://localhost:2380")]
    [InlineData("192.0.2.1", "m=http://localhost:2380 http://localhost:2379", Peers, "--initial-cluster=m=http://localhost:2380")]
    public void A_default_URL_is_replaced_if_the_member_listens_everywhere(
        string? host, string expected, params string[] flags)
    {
        var options = Advertise(() => host is null ? null : IPAddress.Parse(host), [], flags);
        Assert.Equal(expected, $"{options.InitialCluster} {Assert.Single(options.AdvertiseClientUrls)}");
        Assert.Equal(options.InitialCluster, $"m={Assert.Single(options.AdvertisePeerUrls)}");
    }

    [Theory]
    [InlineData(Peers, "failed to detect default host")]
    [InlineData("--listen-peer-urls=http://[::]:7")]
    public void Routes_are_read_only_if_needed_and_may_be_hidden(string flag, params string[] expected)
    {
        var notes = new List<StartNote>();
        Assert.Equal("m=http://localhost:2380", Advertise(() => throw new Win32Exception(1), notes, flag).InitialCluster);
        Assert.Equal(expected, notes.Select(note => note.Message));
    }

    private static DaemonOptions Advertise(Func<IPAddress?> find, List<StartNote> notes, params string[] flags)
    {
        var values = new FlagValues();
        ServerArguments.Parse(["--name=m", .. flags], values);
        DefaultHost.Advertise(values, find, notes);
        return new DaemonOptions(values);
    }
}
