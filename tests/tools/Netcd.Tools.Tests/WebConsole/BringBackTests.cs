using System.Net;

namespace Netcd.WebConsole.Tests;

public sealed class BringBackTests
{
    [Fact]
    public async Task Without_the_flag_nothing_is_written()
    {
        await using var console = await StartAsync(allowsWrites: false);
        var plan = await console.AskAsync("restore-plan?prefix=/app/");
        Assert.Equal((2, $"etcdctl undelete /app/ --prefix {await ExpectedAsync(console)}"), ((int)plan["found"]!, (string?)plan["command"]));
        Assert.Equal(HttpStatusCode.Forbidden, (await console.SendAsync($"restore?prefix=/app/&plan={plan["plan"]}", HttpMethod.Post)).Status);
        Assert.Equal("/app/c=1", await KeysAsync(console));
    }

    [Fact]
    public async Task A_write_needs_a_dry_run_that_still_holds()
    {
        await using var console = await StartAsync(allowsWrites: true);
        var plan = await console.AskAsync("restore-plan?prefix=/app/");
        await console.Client.Kv.DeleteAsync("/app/c");
        await console.Client.Kv.PutAsync("/app/a", "new");
        foreach (var digest in new[] { "", $"{plan["plan"]}" })
        {
            Assert.Equal(HttpStatusCode.Conflict, (await console.SendAsync($"restore?prefix=/app/&plan={digest}", HttpMethod.Post)).Status);
        }

        Assert.Equal("/app/a=new", await KeysAsync(console));
        plan = await console.AskAsync("restore-plan?prefix=/app/");
        Assert.Equal(2, (int)(await console.AskAsync($"restore?prefix=/app/&plan={plan["plan"]}", HttpMethod.Post))["restored"]!);
        Assert.Equal("/app/a=new /app/b=1 /app/c=1", await KeysAsync(console));
    }

    [Fact]
    public async Task A_compacted_key_comes_back_from_the_backup()
    {
        await using var console = await StartAsync(allowsWrites: true);
        await console.SnapshotAsync(isBackup: true);
        await console.Client.Kv.DeleteAsync("/app/c");
        await console.Client.Kv.CompactAsync((await console.Client.Kv.PutAsync("/other", "")).Header.Revision);
        Assert.Equal(0, (int)(await console.AskAsync("restore-plan?key=/app/c"))["found"]!);

        var plan = await console.AskAsync("restore-plan?key=/app/c&backup=1");
        var result = await console.AskAsync($"restore?key=/app/c&backup=1&plan={plan["plan"]}", HttpMethod.Post);
        Assert.Equal($"etcdctl undelete /app/c --from=backup.db --yes {await ExpectedAsync(console)}", (string?)result["command"]);
        Assert.Equal("/app/c=1", await KeysAsync(console));
    }

    [Fact]
    public async Task With_a_revision_a_key_gets_the_value_of_that_moment()
    {
        await using var console = await StartAsync(allowsWrites: true);
        await console.Client.Kv.PutAsync("/app/c", "2");
        await console.Client.Kv.DeleteAsync("/app/c");
        var plan = await console.AskAsync("restore-plan?key=/app/c&rev=4");
        Assert.Equal($"etcdctl undelete /app/c --rev=4 {await ExpectedAsync(console)}", (string?)plan["command"]);
        await console.AskAsync($"restore?key=/app/c&rev=4&plan={plan["plan"]}", HttpMethod.Post);
        Assert.Equal("/app/c=1", await KeysAsync(console));
    }

    [Fact]
    public async Task A_key_that_is_deleted_during_the_write_does_not_come_back_unseen()
    {
        await using var console = await StartAsync(allowsWrites: true);
        await console.Client.Kv.PutAsync("/app/d", "1");

        // The dry run of the write has read the cluster's first keys before it reads the backup's.
        var isWriting = false;
        await console.SnapshotAsync(isBackup: true, async () => await (isWriting ? console.Client.Kv.DeleteAsync("/app/d") : Task.CompletedTask));
        await console.Client.Kv.DeleteAsync("/app/c");
        var plan = await console.AskAsync("restore-plan?prefix=/app/&backup=1&rev=7");
        isWriting = true;
        await console.AskAsync($"restore?prefix=/app/&backup=1&rev=7&plan={plan["plan"]}", HttpMethod.Post);
        Assert.Equal("/app/c=1", await KeysAsync(console));
    }

    [Fact]
    public async Task An_object_that_would_come_back_differently_needs_another_dry_run()
    {
        await using var console = await RunningConsole.StartAsync(allowsWrites: true);
        Task AccountAsync(string uid) => console.Client.Kv.PutAsync(
            "/registry/serviceaccounts/shop/app", RunningConsole.Stored($"{{apiVersion: v1, kind: ServiceAccount, metadata: {{name: app, namespace: shop, uid: {uid}}}}}"));
        await console.Client.Kv.PutAsync("/registry/namespaces/shop", RunningConsole.Stored("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"));
        await AccountAsync("one");
        await console.Client.Kv.PutAsync("/registry/secrets/shop/token", RunningConsole.Stored(
            "{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, data: {token: YQ==}, metadata: {name: token, namespace: shop, "
            + "annotations: {kubernetes.io/service-account.name: app, kubernetes.io/service-account.uid: one}}}"));
        await console.Client.Kv.DeleteAsync("/registry/secrets/shop/token");
        var plan = await console.AskAsync("restore-plan?key=/registry/secrets/shop/token");
        await AccountAsync("two");
        Assert.Equal(HttpStatusCode.Conflict, (await console.SendAsync($"restore?key=/registry/secrets/shop/token&plan={plan["plan"]}", HttpMethod.Post)).Status);
    }

    private static async Task<string> ExpectedAsync(RunningConsole console) =>
        $"--expect-cluster={(await console.Client.Kv.GetAsync("any")).Header.ClusterId:x}";

    private static async Task<RunningConsole> StartAsync(bool allowsWrites)
    {
        var console = await RunningConsole.StartAsync(allowsWrites);
        foreach (var key in new[] { "/app/a", "/app/b", "/app/c" })
        {
            await console.Client.Kv.PutAsync(key, "1");
        }

        await console.Client.Kv.DeleteAsync("/app/a");
        await console.Client.Kv.DeleteAsync("/app/b");
        return console;
    }

    private static async Task<string> KeysAsync(RunningConsole console) => string.Join(
        ' ', (await console.Client.Kv.GetAsync("/app/", new() { IsPrefix = true })).Kvs.Select(pair => $"{pair.Key.ToStringUtf8()}={pair.Value.ToStringUtf8()}"));
}
