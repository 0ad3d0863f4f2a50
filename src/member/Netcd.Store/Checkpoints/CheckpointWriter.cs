using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;

namespace Netcd.Store.Checkpoints;

/// <summary>Writes one checkpoint in steps, and then has the database name it.</summary>
internal sealed class CheckpointWriter : IDisposable
{
    private readonly StoreState _state;
    private readonly CheckpointOptions _options;
    private readonly Checkpoint _checkpoint;
    private readonly IndexEncoder _encoder;
    private readonly TimeProvider _time;
    private (IDiskFile File, BlockWriter Blocks)? _output;
    private bool _isWhole;

    /// <summary>The caller holds the compaction gate, and no compaction is unfinished.</summary>
    public CheckpointWriter(StoreState state, Lessor? lessor, CheckpointOptions options, ulong id, TimeProvider time)
    {
        (_state, _options, _time, Began) = (state, options, time, time.GetTimestamp());
        var cost = state.Backend.RecordCost;
        using (state.Backend.EnterWrite())
        {
            _checkpoint = new Checkpoint(id, state.CurrentRevision, state.RemovedRevision)
            {
                RecordCost = cost,
                Appended = state.Backend.Appended,
            };
        }

        _encoder = new IndexEncoder(state.Index, lessor, state.Orphans, _checkpoint.Revision);
    }

    /// <summary>The time that it has spent on the index, without that on the disk.</summary>
    public TimeSpan Work { get; private set; }

    private long Began { get; }

    private string Path => Checkpoint.PathOf(_options, _checkpoint.Id);

    /// <summary>Returns false when it has finished, or given up because a compaction changes the index.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="ObjectDisposedException">The backend was retired.</exception>
    public bool Continue()
    {
        ObjectDisposedException.ThrowIf(_state.Backend.IsRetired, _state.Backend);
        if (_options.Disk.FreeBytes(_options.Directory) < DiskPolicy.CheckpointReserveBytes)
        {
            throw new IOException(
                $"less than {DiskPolicy.CheckpointReserveBytes >> 20} MiB are free in {_options.Directory}");
        }

        if (_output is not var (file, blocks))
        {
            Create();
            return true;
        }

        if (_isWhole)
        {
            CommitTag(blocks);
            return false;
        }

        if (Fill(blocks) is not { } kind)
        {
            return false;
        }

        blocks.Flush(kind);
        if (kind == BlockKind.End)
        {
            file.SyncData();
            _options.Disk.SyncDirectory(_options.Directory);
            _isWhole = true;
        }

        return true;
    }

    /// <summary>Closes the file. The caller deletes it, unless the database names it.</summary>
    public void Dispose()
    {
        _encoder.Dispose();
        _output?.Blocks.Dispose();
        _output?.File.Dispose();
    }

    private void Create()
    {
        var file = _options.Disk.Open(Path, DiskOpenMode.Create);
        var blocks = new BlockWriter(file);
        _output = (file, blocks);
        var header = blocks.Reserve(128);
        header.Varint(_checkpoint.Id);
        header.Varint(_options.ClusterId);
        header.Varint(_options.MemberId.Value);
        header.Varint((ulong)_checkpoint.Revision);
        header.Varint((ulong)(_checkpoint.CompactRevision + 1));
        header.Varint(_checkpoint.Appended.Plain);
        header.Varint(_checkpoint.Appended.Weighted);
        header.Varint(_checkpoint.Appended.Heads);
        blocks.Add(header);
        blocks.Flush(BlockKind.Header);
    }

    private BlockKind? Fill(BlockWriter blocks)
    {
        lock (_state.CompactionGate)
        {
            if (_state.RemovedRevision != _checkpoint.CompactRevision)
            {
                return null;
            }

            var began = _time.GetTimestamp();
            var kind = _encoder.Fill(blocks);
            Work += _time.GetElapsedTime(began);
            return kind;
        }
    }

    // The commit has every change that the encoder can have seen.
    private void CommitTag(BlockWriter blocks)
    {
        var whole = _checkpoint with { Checksum = blocks.Checksum, Bytes = blocks.FileBytes };
        _state.Backend.CommitTag(whole.Tag);
        _state.Checkpoint = whole;
        _options.Log?.Written(Path, whole.Revision, whole.Bytes, _time.GetElapsedTime(Began));
    }
}
