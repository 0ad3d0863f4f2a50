using Netcd.Client;
using Netcd.Conformance.Backups;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Inspection;

/// <summary><c>k8s audit-secrets</c> finds a password wherever a search for its bytes does.</summary>
public sealed class SecretAuditTests
{
    private const string Key = "/registry/secrets/default/db";

    // A secret in protobuf, with the name, the namespace and one entry.
    private const string Plain = "k8s\0\n\f\n\u0002v1\u0012\u0006Secret\u0012\u001f"
        + "\n\r\n\u0002db\u001a\u0007default\u0012\u000e\n\u0001a\u0012\tswordfish\u001a\0\"\0";

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_password_is_found_in_revisions_free_pages_the_log_and_a_backup(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var backup = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await using var client = new EtcdClient(server.ClientUrl);
        await client.Kv.PutAsync(Key, Plain);
        await client.Kv.PutAsync(Key, "k8s:enc:aescbc:v1:key1:xxxx");
        Assert.Equal("older revisions", await AuditAsync(await SaveAsync("whole")));
        _ = (await backup.OnceAsync(server.ClientUrl)).Success;
        Assert.Equal("other moments of the backup", await AuditAsync(backup.Location));

        await CtlAsync("compact", "--physical", "3");
        var compacted = await SaveAsync("compacted");
        var isLeft = (await File.ReadAllBytesAsync(compacted)).AsSpan().IndexOf("swordfish"u8) >= 0;
        Assert.Equal(isLeft ? "unused pages" : "", await AuditAsync(compacted));

        await CtlAsync("defrag");
        Assert.Equal("", await AuditAsync(await SaveAsync("defragmented")));
        await server.StopAsync();
        Assert.Equal("the log", await AuditAsync(directory.File("data")));

        // The end of the last page of a copy of the database is not in use.
        var copy = await File.ReadAllBytesAsync(directory.File("defragmented"));
        System.Text.Encoding.Latin1.GetBytes(Plain).CopyTo(copy, copy.Length - 200);
        await File.WriteAllBytesAsync(directory.File("slack"), copy[..^32]);
        Assert.Equal("unused pages", await AuditAsync(directory.File("slack")));

        async Task CtlAsync(params string[] arguments) => _ = (await ProcessRunner.RunAsync(
            Programs.NetcdCtl, [$"--endpoints={server.ClientUrl}", .. Etcdctl.Patience, .. arguments])).Success;

        async Task<string> SaveAsync(string name)
        {
            await CtlAsync("snapshot", "save", directory.File(name));
            return directory.File(name);
        }
    }

    // Returns the places that the audit names for the password.
    private static async Task<string> AuditAsync(string path)
    {
        var result = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["k8s", "audit-secrets", "--show-values", $"--from={path}"]);
        return result.Success.Split('\n').SingleOrDefault(line => line.EndsWith("a=swordfish", StringComparison.Ordinal))
            ?.Split("plain text in ")[1].Split("   ")[0] ?? "";
    }
}
