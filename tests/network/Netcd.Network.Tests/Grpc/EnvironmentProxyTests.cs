using Netcd.Grpc.Dialing;

namespace Netcd.Grpc.Tests;

public sealed class EnvironmentProxyTests
{
    private static readonly Uri Server = new("https://etcd.test:2379");

    [Theory]
    [InlineData("",                     "etcd.test",         false)]
    [InlineData("",                     "localhost",         true)]
    [InlineData("",                     "127.3.2.1",         true)]
    [InlineData("",                     "[::1]",             true)]
    [InlineData("a, * ",                "10.0.0.1",          true)]
    [InlineData("a,, ETCD.test ",       "etcd.test",         true)]
    [InlineData("etcd.test",            "a.etcd.test",       true)]
    [InlineData("etcd.test",            "netcd.test",        false)]
    [InlineData(".etcd.test",           "etcd.test",         false)]
    [InlineData(".etcd.test",           "a.etcd.test",       true)]
    [InlineData("*.etcd.test",          "etcd.test",         false)]
    [InlineData("*.etcd.test",          "a.b.etcd.test",     true)]
    [InlineData("etcd.test:2379",       "etcd.test",         true)]
    [InlineData("etcd.test:2380",       "etcd.test",         false)]
    [InlineData(":2379,[,]:,/",         "etcd.test",         false)]
    [InlineData("192.0.2.1",            "192.0.2.1",         true)]
    [InlineData("192.0.2.1",            "[::ffff:c000:201]", true)]
    [InlineData("192.0.2.1:2380",       "192.0.2.1",         false)]
    [InlineData("2.1,.2.1,192.0.2.*",   "192.0.2.1",         false)]
    [InlineData("192.0.2.77/24",        "192.0.2.1",         true)]
    [InlineData("192.0.2.128/25",       "192.0.2.1",         false)]
    [InlineData("2001:db8::/32",        "[2001:db8::1]",     true)]
    [InlineData("2001:DB8:0::1",        "[2001:db8::1]",     true)]
    [InlineData("[2001:db8::1]:2379",   "[2001:db8::1]",     true)]
    [InlineData("[2001:db8::1]:2380",   "[2001:db8::1]",     false)]
    public void The_local_host_and_listed_servers_are_reached_directly(string list, string host, bool isDirect)
    {
        var proxy = EnvironmentProxy.ForGrpc(Variables("HTTPS_PROXY=proxy.test:3128", $"no_proxy={list}"));
        Assert.Equal(isDirect, proxy?.IsBypassed(new Uri($"https://{host}:2379")));
    }

    [Theory]
    [InlineData("http://a:1/", "HTTPS_PROXY=a:1", "https_proxy=b:1")]
    [InlineData("http://b:1/", "HTTPS_PROXY=", "https_proxy=http://b:1/")]
    [InlineData("http://a:1/", "HTTPS_PROXY=https://user:secret@a:1")]
    [InlineData(null, "HTTP_PROXY=a:1", "ALL_PROXY=a:1")]
    [InlineData(null, "HTTPS_PROXY=a:port")]
    public void Only_the_variable_for_https_applies_to_gRPC(string? expected, params string[] variables) =>
        Assert.Equal(expected, EnvironmentProxy.ForGrpc(Variables(variables))?.GetProxy(Server)?.ToString());

    [Theory]
    [InlineData(false, "http://a:1/")]
    [InlineData(true, "https://b:1/")]
    public void The_scheme_of_a_page_selects_the_variable(bool isTls, string expected)
    {
        var proxy = EnvironmentProxy.ForPages(Variables("HTTP_PROXY=a:1", "HTTPS_PROXY=https://b:1"), isTls);
        Assert.Equal(expected, proxy?.GetProxy(Server)?.ToString());
    }

    private static Func<string, string?> Variables(params string[] pairs) =>
        pairs.Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]).GetValueOrDefault;
}
