using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Schema;

namespace Netcd.Offline.Continuous;

/// <summary>
/// Appends recorded changes to a snapshot's database, each under its own revision. No server runs, so no lease expires
/// and no revision shifts.
/// </summary>
/// <param name="database">The snapshot's database.</param>
/// <param name="saved">The snapshot's revision.</param>
/// <param name="last">The last revision to append.</param>
/// <param name="leases">Receives what the records say about leases.</param>
internal sealed class ChangeAppender(BboltDatabase database, long saved, long last, LeaseLedger leases) : IDisposable
{
    // A transaction holds its records in memory.
    private const int CommitBytes = 4 << 20;

    private BboltWriteTransaction? _transaction;
    private BboltWriteBucket? _keys;
    private long _heldBytes;
    private long _appended;

    /// <summary>The last revision that was appended.</summary>
    internal long Revision => Math.Max(saved, _appended);

    /// <summary>Whether an appended key has a lease.</summary>
    internal bool HasLeasedKeys { get; private set; }

    /// <exception cref="DamagedFileException">A record is damaged.</exception>
    internal void Add(ChangesName name, ReadOnlySpan<byte> records)
    {
        for (var reader = new RecordReader(name, records); reader.MoveNext();)
        {
            switch (reader.Kind)
            {
                case RecordKind.Revision when reader.Start.Revision == last:
                    leases.Reached(reader.Start);
                    break;
                case RecordKind.Put or RecordKind.Deletion when reader.Start.Revision > saved:
                    AddChange(RecordedChange.Parse(name, reader).Lease.Value, reader);
                    break;
                case RecordKind.Leases when reader.Leases is { } change:
                    leases.Add(change);
                    break;
                case RecordKind.LeaseTtl:
                    leases.Add(reader.Lease);
                    break;
            }
        }
    }

    internal void Commit()
    {
        _transaction?.Commit();
        Dispose();
    }

    public void Dispose()
    {
        _transaction?.Dispose();
        (_transaction, _keys, _heldBytes) = (null, null, 0);
    }

    private void AddChange(long lease, in RecordReader reader)
    {
        if (reader.Start.Revision > last)
        {
            leases.UsedLater(lease, reader.Start.Revision);
            return;
        }

        if (_keys is null)
        {
            _transaction = database.BeginWrite();
            _keys = _transaction.CreateBucket(Buckets.NameOf(BucketId.Key));
            _keys.FillPercent = 0.9;
        }

        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var revision = new Revision(reader.Start.Revision, reader.Sub);
        _keys.Append(key[..RevisionKey.Write(key, revision, reader.Kind == RecordKind.Deletion)], reader.Body);
        _appended = revision.Main;
        HasLeasedKeys |= lease != 0;
        _heldBytes += reader.Body.Length + key.Length;
        if (_heldBytes >= CommitBytes)
        {
            Commit();
        }
    }
}
