using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Base;
using Netcd.Store.Schema;

namespace Netcd.Offline.Continuous;

/// <summary>Reads the writes and deletions in a segment.</summary>
internal static class RecordedChange
{
    /// <exception cref="DamagedFileException">A member could not have stored the current record.</exception>
    internal static StoredKeyValue Parse(ChangesName name, in RecordReader reader)
    {
        try
        {
            var record = StoredKeyValue.Parse(reader.Body);
            return !record.Key.IsEmpty
                && record.ModRevision == (reader.Kind == RecordKind.Put ? reader.Start.Revision : 0)
                ? record
                : throw Damaged(name, reader.Start.Revision, null);
        }
        catch (CorruptionException corruption)
        {
            throw Damaged(name, reader.Start.Revision, corruption);
        }
    }

    private static DamagedFileException Damaged(ChangesName name, long revision, Exception? cause) =>
        new(name.ToString(), $"has a damaged change in revision {revision}", cause);
}
