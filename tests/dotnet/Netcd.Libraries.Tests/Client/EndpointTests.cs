using Netcd.Client.Endpoints;
using Netcd.TestKit;

namespace Netcd.Client.Tests;

public sealed class EndpointTests
{
    [Theory]
    [InlineData("127.0.0.1:2379",             false, "http://127.0.0.1:2379/",  "127.0.0.1", null)]
    [InlineData("127.0.0.1:2379",             true,  "https://127.0.0.1:2379/", "127.0.0.1", null)]
    [InlineData("http://etcd-1:2379",         true,  "http://etcd-1:2379/",     "etcd-1",    null)]
    [InlineData("https://etcd-1:2379/path",   false, "https://etcd-1:2379/",    "etcd-1",    null)]
    [InlineData("https://[::1]:2379",         false, "https://[::1]:2379/",     "::1",       null)]
    [InlineData("https://[127.0.0.1]:2379",   false, "https://127.0.0.1:2379/", "127.0.0.1", null)]
    [InlineData("[etcd-1]:2379",              false, "http://etcd-1:2379/",     "etcd-1",    null)]
    [InlineData("[0.0.0.0]:2379",             false, "http://localhost:2379/",  "localhost", null)]
    [InlineData("HTTPS://Etcd-1:2379",        false, "https://etcd-1:2379/",    "etcd-1",    null)]
    [InlineData(":2379",                      false, "http://localhost:2379/",  "localhost", null)]
    [InlineData("0.0.0.0:2379",               false, "http://localhost:2379/",  "localhost", null)]
    [InlineData("http://[::]:2379",           false, "http://localhost:2379/",  "localhost", null)]
    [InlineData("unix:///run/etcd.sock",      false, "http://localhost/",       "etcd.sock", "/run/etcd.sock")]
    [InlineData("unixs:///run/etcd.sock",     false, "https://localhost/",      "etcd.sock", "/run/etcd.sock")]
    [InlineData("unix://localhost:2379",      false, "http://localhost/",       "localhost", "localhost:2379")]
    [InlineData("unix:etcd.sock",             true,  "https://localhost/",      "etcd.sock", "etcd.sock")]
    public void Endpoints_are_parsed(string text, bool hasTls, string address, string name, string? path)
    {
        var endpoint = Endpoint.Parse(text, hasTls);
        Assert.Equal((address, name, path), (endpoint.Address.ToString(), endpoint.ServerName, endpoint.UnixPath));
        Assert.Equal(address.StartsWith("https", StringComparison.Ordinal), endpoint.IsTls);
    }

    [Theory]
    [InlineData("")]
    [InlineData("http://")]
    [InlineData("unix://")]
    [InlineData("a b:2379")]
    [InlineData(":::")]
    [InlineData("127.0.0.1:port")]
    [InlineData("ftp://127.0.0.1:2379")]
    [InlineData("127.0.0.1:2379/path")]
    [InlineData("127.0.0.1")]
    [InlineData("http://etcd-1")]
    [InlineData("https://[::1]")]
    [InlineData("https://[127.0.0.1]")]
    [InlineData("https://[127.0.0.1]1:2379")]
    [InlineData("https://[127.0.0.1:2379")]
    [InlineData("https://[]:2379")]
    public void Malformed_endpoints_are_rejected(string text)
    {
        var problem = Assert.Throws<UriFormatException>(() => Endpoint.Parse(text, hasTls: false));
        Assert.StartsWith($"malformed endpoint: {text}", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_malformed_endpoint_is_skipped_if_there_is_a_valid_one()
    {
        using var set = new EndpointSet(new EtcdClientOptions { Endpoints = ["", "a:1", "b"] });
        Assert.Equal(["a:1"], set.Endpoints);
        var problem = Assert.Throws<EtcdException>(() => set.Next("b", out _));
        Assert.Equal(
            "rpc error: code = Unavailable desc = malformed endpoint: b (missing port in address)", problem.Message);
        Assert.Throws<UriFormatException>(() => set.Set(["", "b"]));
        Assert.Equal(["a:1"], set.Endpoints);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(9_000 * 3600L)]
    [InlineData(900_000_000_000)]
    public void Every_timeout_is_accepted(long seconds)
    {
        var time = TimeSpan.FromSeconds(seconds);
        using var set = new EndpointSet(
            new EtcdClientOptions
            {
                Endpoints = ["a:1"], DialTimeout = time, KeepAliveTime = time, KeepAliveTimeout = time,
            });
        Assert.Equal("a:1", Next(set));
    }

    [Fact]
    public void Healthy_endpoints_are_used_in_turn_and_others_are_skipped()
    {
        using var set = new EndpointSet(new EtcdClientOptions { Endpoints = ["a:1", "b:1", "c:1"], Time = new ManualTime() });
        Assert.Equal(3, Enumerable.Range(0, 3).Select(_ => Next(set)).Distinct().Count());
        var failing = set.Next(null, out _);
        set.Failed(failing);
        Assert.DoesNotContain(failing.Endpoint.Text, Enumerable.Range(0, 6).Select(_ => Next(set)));
        set.Succeeded(failing);
        Assert.Contains(failing.Endpoint.Text, Enumerable.Range(0, 3).Select(_ => Next(set)));
    }

    [Fact]
    public void The_wait_grows_while_no_endpoint_can_be_reached()
    {
        using var set = new EndpointSet(new EtcdClientOptions { Endpoints = ["a:1"], Time = new ManualTime() });
        var last = TimeSpan.Zero;
        for (var i = 0; i < 5; i++)
        {
            set.Failed(set.Next(null, out _));
            set.Next(null, out var wait);
            Assert.True(wait > last, $"{wait} after {last}");
            last = wait;
        }

        Assert.Throws<ArgumentException>(() => set.Set([]));
    }

    private static string Next(EndpointSet set)
    {
        var state = set.Next(null, out var wait);
        Assert.Equal(TimeSpan.Zero, wait);
        return state.Endpoint.Text;
    }
}
