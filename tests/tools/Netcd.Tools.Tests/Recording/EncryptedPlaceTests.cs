using Netcd.Backup;
using Netcd.Backup.Age;
using Netcd.Testing;

namespace Netcd.Recording.Tests;

/// <summary>A run that has lost its <c>--recipient</c> writes nothing in plain text beside encrypted files.</summary>
public sealed class EncryptedPlaceTests
{
    // A run stores a snapshot after its segments, so a kill can leave segments without it.
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true,  false)]
    [InlineData(true,  true)]
    public async Task Encrypted_segments_without_their_snapshot_get_no_plain_files(bool beganPlain, bool isLastSegmentCut)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        if (beganPlain)
        {
            await place.OnceAsync(cluster.Client);
        }

        place.Identities = [AgeIdentity.Generate()];
        for (var run = 0; run < 2; run++)
        {
            await cluster.Client.Kv.PutAsync("secret", $"{run}");
            await place.OnceAsync(cluster.Client);
        }

        var catalog = await place.ListAsync();
        foreach (var snapshot in catalog.Snapshots.Where(static one => one.IsEncrypted))
        {
            File.Delete(place.PathOf(snapshot));
        }

        if (isLastSegmentCut)
        {
            await File.WriteAllBytesAsync(place.PathOf(catalog.Segments[^1]), []);
        }

        var before = FilesOf(place);
        place.Identities = [];
        var refusal = await Assert.ThrowsAsync<BackupException>(() => place.OnceAsync(cluster.Client));
        Assert.Contains("is encrypted: give --recipient", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, FilesOf(place));
    }

    private static string[] FilesOf(RecordedPlace place) =>
        [.. Directory.GetFiles(place.PathOf("timeline-0001")).Order(StringComparer.Ordinal)];
}
