using System.Security.Cryptography;
using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Disk;
using Netcd.Testing;

namespace Netcd.Recording.Tests;

/// <summary>Snapshots that match their checksums, but hold a damaged database; and snapshots that the store has cut.</summary>
public sealed class DamagedSnapshotTests
{
    private const int PageBytes = 4096;

    private static readonly RecorderOptions Eager = new() { SnapshotInterval = TimeSpan.Zero, Keep = TimeSpan.FromMilliseconds(1) };

    [Fact]
    public async Task A_damaged_member_fails_the_run_and_its_changes_are_stored()
    {
        await using var cluster = await FilledAsync(members: 1);
        using var place = new RecordedPlace();
        await place.OnceAsync(cluster.Client);
        Damage(cluster.Members[0]);
        await cluster.Client.Kv.PutAsync("later", "v");
        var failure = await Assert.ThrowsAsync<BackupException>(() => place.OnceAsync(cluster.Client, Eager));
        Assert.Contains("database is damaged", failure.Message, StringComparison.Ordinal);
        Assert.Contains("database is damaged", Assert.Single((await place.VerifyAsync()).Problems).Problem, StringComparison.Ordinal);
        Assert.Equal("full snapshots fail", place.Report.Metrics.Trouble(place.Clock.GetUtcNow(), TimeSpan.FromHours(1)));
        Assert.Equal(101, (await place.RestoreAsync()).Keys.Count);
    }

    [Fact]
    public async Task Another_member_stands_in_for_a_damaged_one()
    {
        await using var cluster = await FilledAsync(members: 2);
        using var place = new RecordedPlace();
        Damage(cluster.Members[0]);
        await place.OnceAsync(cluster.Client);
        Assert.Contains($"{cluster.Endpoints[0]}: cannot take a full snapshot", place.Log, StringComparison.Ordinal);
        Assert.Empty((await place.VerifyAsync()).Problems);
        Assert.Equal(100, (await place.RestoreAsync()).Keys.Count);
    }

    [Fact]
    public async Task A_damaged_snapshot_of_an_early_release_is_named_and_passed_over_and_displaces_nothing()
    {
        await using var cluster = await FilledAsync(members: 1);
        using var place = new RecordedPlace();
        await place.OnceAsync(cluster.Client);
        await cluster.Client.Kv.PutAsync("later", "v");
        await place.OnceAsync(cluster.Client, Eager with { Keep = TimeSpan.Zero });
        var (sound, damaged) = ((await place.ListAsync()).Snapshots[0], await DamageLastAsync(place));
        Assert.Contains(
            (await place.VerifyAsync()).Problems,
            problem => problem.File == $"{damaged}" && problem.Problem.StartsWith("holds a damaged database", StringComparison.Ordinal));
        var restored = await place.RestoreAsync();
        Assert.Equal((101, sound), (restored.Keys.Count, restored.Built.Snapshot));
        Assert.Contains("An older snapshot is used", restored.Warnings, StringComparison.Ordinal);

        await place.OnceAsync(cluster.Client, new RecorderOptions { Keep = TimeSpan.FromHours(1) });
        place.Clock.Shift = TimeSpan.FromHours(2);
        await place.OnceAsync(cluster.Client);
        await place.OnceAsync(cluster.Client);
        Assert.Contains("so the files before it are kept", place.Log, StringComparison.Ordinal);
        Assert.Equal(sound, (await place.ListAsync()).Snapshots[0]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public async Task A_snapshot_that_the_store_has_cut_is_listed_and_taken_again(int bytes)
    {
        await using var cluster = await FilledAsync(members: 1);
        using var place = new RecordedPlace();
        await place.OnceAsync(cluster.Client);
        await File.WriteAllBytesAsync(place.PathOf((await place.ListAsync()).Snapshots[0]), new byte[bytes]);
        var catalog = await place.ListAsync();
        Assert.Empty(catalog.Spans);
        Assert.Matches("is (empty|truncated)", Assert.Single(catalog.Problems).Problem);
        await place.OnceAsync(cluster.Client);
        Assert.Equal(100, (await place.RestoreAsync()).Keys.Count);
    }

    private static async Task<EtcdTestCluster> FilledAsync(int members)
    {
        var cluster = await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { OnDisk = true, Members = members });
        for (var i = 0; i < 100; i++)
        {
            await cluster.Client.Kv.PutAsync($"k{i}", $"value-{i}-{new string('x', 200)}");
        }

        await cluster.Client.ForEndpoint(cluster.Endpoints[0]).Kv.GetAsync("k99");
        await cluster.Client.Maintenance.DefragmentAsync(cluster.Endpoints[0]);
        return cluster;
    }

    private static int PageOf(byte[] database) => database.AsSpan().IndexOf("value-50-"u8) / PageBytes * PageBytes;

    private static void Damage(EtcdTestMember member)
    {
        using var file = RealDisk.Instance.Open($"{member.DataDirectory}/member/snap/db", DiskOpenMode.ReadWrite);
        var database = new byte[file.Length];
        Assert.Equal(database.Length, file.Read(0, database));
        file.Write(PageOf(database), new byte[PageBytes]);
    }

    private static async Task<SnapshotName> DamageLastAsync(RecordedPlace place)
    {
        var name = (await place.ListAsync()).Snapshots[^1];
        using var plain = new MemoryStream();
        await using (var stored = File.OpenRead(place.PathOf(name)))
        await using (var source = Packing.Unpack("", stored, isEncrypted: false, []))
        {
            source.CopyTo(plain);
        }

        var database = plain.ToArray()[..^SHA256.HashSizeInBytes];
        Array.Clear(database, PageOf(database), PageBytes);
        using var packed = new MemoryStream();
        await using (var target = Packing.Pack(packed, []))
        {
            await target.WriteAsync((byte[])[.. database, .. SHA256.HashData(database)]);
        }

        File.Delete(place.PathOf(name));
        name = name with { Checksum = Convert.ToHexStringLower(SHA256.HashData(packed.ToArray()))[..SnapshotName.ChecksumDigits] };
        await File.WriteAllBytesAsync(place.PathOf(name), packed.ToArray());
        place.AgeHead(name);
        return name;
    }
}
