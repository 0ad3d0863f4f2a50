using System.Text;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Takeover;

/// <summary>
/// Requests that an etcd member accepts, or rejects only when it applies them. All of them are written to the log, and
/// a netcd member must get the same result.
/// </summary>
public sealed class UnusualRequestTests
{
    private static readonly HttpClient Http = new();

    // Keys and values are base64: YQ== is a, Yg== b, bA== l, eg== z, and AA== the byte 0.
    private static readonly (string Path, string Body)[] Requests =
    [
        ("kv/put", """{"key":"AA=="}"""),
        ("kv/put", """{"key":"YQ==","value":"MQ==","lease":"12345"}"""),
        ("kv/put", """{"key":"YQ==","ignore_value":true}"""),
        ("lease/grant", """{"TTL":"-5","ID":"-7"}"""),
        ("lease/grant", """{"TTL":"9000000001","ID":"8"}"""),
        ("lease/grant", """{"TTL":"9000000000","ID":"8"}"""),
        ("lease/grant", """{"TTL":"10","ID":"8"}"""),
        ("kv/put", """{"key":"bA==","value":"MQ==","lease":"-7"}"""),
        ("kv/put", """{"key":"bA==","value":"MQ==","lease":"8"}"""),
        ("kv/put", """{"key":"bA==","value":"Mg==","ignore_lease":true}"""),
        ("kv/put", """{"key":"bA==","ignore_value":true}"""),
        ("lease/revoke", """{"ID":"8"}"""),
        ("lease/revoke", """{"ID":"8"}"""),
        ("kv/deleterange", """{"key":"eg==","range_end":"YQ=="}"""),
        ("kv/txn", """{"compare":[{"target":7,"result":9,"key":"YQ=="}],"success":[{"request_put":{"key":"YQ=="}}]}"""),
        ("kv/txn", """{"success":[{"request_put":{"key":"YQ==","lease":"999"}}]}"""),
        ("kv/txn", """{"success":[{"request_txn":{"success":[{"request_put":{"key":"Yg=="}},{"request_txn":{}}]}}]}"""),
        ("kv/txn", """
            {"success":[
                {"request_delete_range":{"key":"YQ==","range_end":"AA=="}},
                {"request_range":{"key":"AA==","range_end":"AA==","limit":"-1","sort_order":"DESCEND","sort_target":"VALUE"}}
            ]}
            """),
        ("kv/compaction", """{"revision":"3"}"""),
        ("kv/compaction", """{"revision":"3"}"""),
        ("kv/compaction", """{"revision":"-1"}"""),
        ("kv/compaction", """{"revision":"999"}"""),
        ("maintenance/alarm", """{"action":"ACTIVATE","memberID":"5","alarm":"NOSPACE"}"""),
        ("kv/put", """{"key":"YQ=="}"""),
        ("lease/grant", """{"TTL":"5"}"""),
        ("maintenance/alarm", """{"action":"DEACTIVATE","memberID":"6","alarm":"NOSPACE"}"""),
        ("maintenance/alarm", """{"action":"DEACTIVATE","memberID":"5","alarm":"NOSPACE"}"""),
        ("auth/user/add", """{"name":"root","password":"pw"}"""),
        ("auth/user/add", """{"name":"u","options":{"no_password":true}}"""),
        ("auth/user/add", """{"name":"u"}"""),
        ("auth/role/add", """{"name":"r"}"""),
        ("auth/role/add", """{"name":""}"""),
        ("auth/role/grant", """{"name":"r"}"""),
        ("auth/role/grant", """{"name":"r","perm":{"permType":7,"key":"eg==","range_end":"YQ=="}}"""),
        ("auth/role/grant", """{"name":"r","perm":{"permType":"READ","key":"YQ==","range_end":"AA=="}}"""),
        ("auth/role/revoke", """{"role":"r","key":"eg=="}"""),
        ("auth/user/grant", """{"user":"u","role":"none"}"""),
        ("auth/user/grant", """{"user":"u","role":"r"}"""),
        ("auth/user/grant", """{"user":"root","role":"root"}"""),
        ("auth/user/changepw", """{"name":"u","password":""}"""),
        ("auth/status", "{}"),
        ("auth/enable", "{}"),
        ("kv/put", """{"key":"YQ=="}"""),
        ("auth/authenticate", """{"name":"root","password":"wrong"}"""),
    ];

    [Fact]
    public async Task No_request_in_the_log_of_an_etcd_member_ends_another_member()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(ServerKind.Go, ServerKind.Netcd, ServerKind.Netcd));
        foreach (var (path, body) in Requests)
        {
            using var content = new StringContent(body, Encoding.UTF8, "application/json");
            using var answer = await Http.PostAsync($"{cluster.Members[0].ClientUrl}/v3/{path}", content);
            Assert.All(cluster.Members, member => Assert.True(member.IsRunning, $"{member} ended after {path} {body}"));
        }

        var login = (await cluster.Ctl().OkAsync("--user=root:pw", "auth", "disable")).Trim();
        Assert.Equal("Authentication Disabled", login);
        await cluster.WaitHealthyAsync();

        // The lease with a negative TTL has got the shortest one, and the members revoke it at different moments.
        foreach (var member in cluster.Members)
        {
            await Eventually.EqualAsync("found 0 leases\n", () => cluster.Ctl(member).OkAsync("lease", "list"));
        }

        await cluster.AssertSameHashesAsync();
        foreach (var list in new[] { "user list", "role list", "role get r", "user get u" })
        {
            var answers = await Task.WhenAll(
                cluster.Members.Select(member => cluster.Ctl(member).OkAsync(list.Split(' '))));
            Assert.Single(answers.Distinct(StringComparer.Ordinal));
        }
    }
}
