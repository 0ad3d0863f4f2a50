using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Inspect.Reading;
using Netcd.Offline.Reading;

namespace Netcd.Offline.Continuous;

/// <summary>The unpacked contents of all snapshots and segments of a continuous backup, in all timelines.</summary>
internal static class BackupRawFiles
{
    internal static IEnumerable<RawFile> Of(BackupArchive archive, CancellationToken cancellation)
    {
        foreach (var name in archive.Catalog.Snapshots)
        {
            yield return new RawFile(RawFileRole.Backup, name.ToString(), () => BackupReader.ReadingAsync<Stream>(
                async () => new UnpackedSnapshot(await archive.OpenAsync(name, cancellation), name, archive)));
        }

        byte[] buffer = [];
        var segments = archive.Catalog.Segments;
        foreach (var (name, fetching) in segments.Zip(archive.FetchAll(segments, cancellation)))
        {
            yield return new RawFile(RawFileRole.Backup, name.ToString(), () => BackupReader.ReadingAsync<Stream>(
                async () =>
                {
                    var length = (await fetching).Unpack(archive.Identities, ref buffer).Length;
                    return new MemoryStream(buffer, 0, length, writable: false);
                }));
        }
    }

    private sealed class UnpackedSnapshot(Stream stored, SnapshotName name, BackupArchive archive) : ForwardStream
    {
        private readonly Stream _content = Packing.Unpack(
            name.ToString(), stored, name.IsEncrypted, archive.Identities);

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            try
            {
                return _content.Read(buffer);
            }
            catch (Exception problem) when (FileReader.IsExpected(problem))
            {
                throw new StoreReadException(problem.Message, problem);
            }
        }

        protected override void Dispose(bool disposing)
        {
            _content.Dispose();
            stored.Dispose();
            base.Dispose(disposing);
        }
    }
}
