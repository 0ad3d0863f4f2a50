using Netcd.Client.Endpoints;
using Netcd.TestKit;

namespace Netcd.Client.Tests;

public sealed class ServiceRecordsTests
{
    [Theory]
    [InlineData("",                                      "host",     "a.b",  "a.b.")]
    [InlineData("",                                      "host.x.y", "a.b",  "a.b. a.b.x.y.")]
    [InlineData("search p q. .",                         "host.x.y", "a.b",  "a.b. a.b.p. a.b.q.")]
    [InlineData("search p q",                            "host",     "a",    "a.p. a.q. a.")]
    [InlineData("search p\noptions rotate ndots:2",      "host",     "a.b",  "a.b.p. a.b.")]
    [InlineData("search p\noptions ndots:0",             "host",     "a",    "a. a.p.")]
    [InlineData("search p\noptions ndots:5",             "host",     "a.b.", "a.b.")]
    [InlineData("search p\ndomain\tq r\r\n# search s\n", "host",     "a.b",  "a.b. a.b.q.")]
    public void Names_are_tried_in_the_order_of_Go(string file, string host, string name, string expected) =>
        Assert.Equal(expected, string.Join(' ', ResolverSettings.Parse(file, host).CandidatesOf(name)));

    [Theory]
    [InlineData("", "127.0.0.1:53 [::1]:53")]
    [InlineData("nameserver x\nnameserver ::2\nnameserver ::3\nnameserver ::4\nnameserver ::5", "[::2]:53 [::3]:53 [::4]:53")]
    public void The_first_three_servers_count(string file, string expected) =>
        Assert.Equal(expected, string.Join(' ', ResolverSettings.Parse(file, "host").Servers));

    [Fact]
    public async Task The_first_domain_with_records_answers_and_errors_show_the_name_as_given()
    {
        await using var server = new FakeNameServer();
        server.Records["_etcd._tcp.team.svc.test"] = [(0, 0, 1, "right.test")];
        server.Records["_etcd._tcp.team"] = [(0, 0, 2, "wrong.test")];
        var settings = ResolverSettings.Parse($"search {new string('x', 64)} no.test svc.test\noptions ndots:5", "host");
        var records = new ServiceRecords(settings with { Servers = [server.EndPoint] });
        Assert.Equal("right.test", Assert.Single(await records.LookUpAsync("_etcd._tcp.team")).Host);
        var problem = await Assert.ThrowsAsync<ServiceRecordException>(() => records.LookUpAsync("_etcd._tcp.other"));
        Assert.Equal($"lookup _etcd._tcp.other on {server.EndPoint}: no such host", problem.Message);
    }
}
