using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>Backups that earlier releases wrote keep opening.</summary>
public sealed class ReleasedBackupTests
{
    private static readonly KeyValuePair<long, long> First = new(7587899873599965700, 1_000_000);
    private static readonly KeyValuePair<long, long> Second = new(7587899873599965706, 2_000_000);

    [Theory]
    [InlineData("plain")]
    [InlineData("encrypted")]
    public async Task Each_revision_of_format_1_is_restored(string name)
    {
        using var directory = new TemporaryDirectory();
        Fixtures.Unpack("netcd-backup-1.tar.gz", directory.Path);
        var (place, key) = (new BackupPlace(directory.File(name)), $"--identity={directory.File("key")}");
        Assert.NotEmpty((await place.CtlAsync("backup", "verify", key)).Success);
        Assert.Equal([(1, 3L, 8L), (2, 11L, 12L)], (await place.SpansAsync()).Select(static span => (span.Timeline, span.First, span.Last)));
        foreach (var revision in new[] { 3, 4, 5, 6, 7, 8, 11, 12 })
        {
            var target = directory.File($"restored-{revision}");
            Assert.NotEmpty(
                (await place.UtlAsync("restore", key, $"--to-revision={revision}", "--bump-revision=0", $"--data-dir={target}")).Success);
            var state = RestoredState.Read(target);
            var recorded = await File.ReadAllTextAsync(directory.File($"expected/{revision}.json"));

            // The parser rounds long numbers unless they are in quotes.
            var expected = JsonParser.Default.Parse<RangeResponse>(
                recorded.Replace($"{First.Key}", $"\"{First.Key}\"", StringComparison.Ordinal)
                    .Replace($"{Second.Key}", $"\"{Second.Key}\"", StringComparison.Ordinal));
            Assert.Equal(revision, state.Revision);
            Assert.Equal(expected.Kvs, state.Keys);
            Assert.Equal(revision < 5 ? [First] : revision < 7 ? [First, Second] : [Second], state.Leases);
        }
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("encrypted")]
    public async Task The_stored_hashes_of_format_1_are_matched(string name)
    {
        using var directory = new TemporaryDirectory();
        Fixtures.Unpack("netcd-backup-1-proofs.tar.gz", directory.Path);
        var (place, key) = (new BackupPlace(directory.File(name)), $"--identity={directory.File("key")}");
        Assert.Contains("own hash at 4 moments", (await place.CtlAsync("backup", "verify", "--restore", key)).Success, StringComparison.Ordinal);
        for (var revision = 4; revision <= 7; revision++)
        {
            var get = await place.UtlAsync("get", "k", key, $"--to-revision={revision}");
            Assert.Equal($"k\n{revision}\n", get.Success);
            Assert.Equal(revision is 5 or 6, get.Error.Contains("users, roles or recipients changed", StringComparison.Ordinal));
        }
    }
}
