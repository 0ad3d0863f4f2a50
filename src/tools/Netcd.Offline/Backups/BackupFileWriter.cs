using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using System.Threading.Channels;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Disk;
using Netcd.Disk.Background;

namespace Netcd.Offline.Backups;

/// <summary>
/// Writes a backup into a new file while it arrives, and computes its hash. Receiving, hashing and writing run in
/// parallel, because the SHA-256 of 1 GB takes half a second, as long as a fast disk takes to write it.
/// </summary>
/// <remarks>
/// <code>
///                ┌─▶ hashing (one thread, in order) ─┐
/// filling ─▶ block                                   ├─▶ free blocks ─▶ filling
///                └─▶ writing (1 to 3 threads)────────┘
/// </code>
/// Only one thread at a time may add data. If writing fails, the error is thrown at the next block or at the end, and
/// later blocks are discarded.
/// </remarks>
public sealed class BackupFileWriter : IAsyncDisposable
{
    /// <summary>Bytes of the SHA-256 at the end of a backup.</summary>
    public const int TrailerBytes = SHA256.HashSizeInBytes;

    // Measured on a virtual disk with writes of 1 MiB: one at a time reaches 1.2 GB/s, three at once reach 1.6 GB/s,
    // and more than three are no faster.
    private const int UncachedWriters = 3;

    // Beside two writers of 1 MiB, another file's sync has waited for seconds. With DiskPolicy's pieces it took 8 ms.
    private const int SharedWriters = 2;

    // Enough blocks to keep all threads busy.
    private const int Blocks = 12;

    private readonly IDiskFile _file;
    private readonly TrailingHash? _hash;
    private readonly int _blockBytes;
    private readonly Channel<Block> _free = Channel.CreateBounded<Block>(Blocks);
    private readonly WorkQueue<Block> _toHash = new();
    private readonly WorkQueue<Block> _toWrite = new();
    private readonly Task[] _threads;

    // Set once, by the first thread that fails; read by the thread that adds data.
    private Exception? _failure;
    private Block? _filling;
    private long _offset;
    private bool _isDisposed;

    /// <param name="file">An empty file. The caller closes it, after disposing this object.</param>
    /// <param name="isUncached">Whether the file was opened with <see cref="DiskOpenMode.CreateUncached"/>.</param>
    /// <param name="isHashed">Whether to compute the hash.</param>
    /// <param name="trailerBytes">Number of bytes at the end that the hash does not cover.</param>
    /// <param name="sharesDisk">Whether a member may run on this disk.</param>
    public BackupFileWriter(IDiskFile file, bool isUncached, bool isHashed, int trailerBytes, bool sharesDisk = false)
    {
        var writers = !isUncached ? 1 : sharesDisk ? SharedWriters : UncachedWriters;
        var pages = (sharesDisk ? DiskPolicy.StreamPieceBytes : 1 << 20) / BlockMemory.BlockBytes;
        _blockBytes = Math.Min(pages, Knob.Of(256, least: 1, name: "BackupBlockPages")) * BlockMemory.BlockBytes;
        _file = file;
        _hash = isHashed ? new TrailingHash(trailerBytes) : null;
        for (var i = 0; i < Blocks; i++)
        {
            Invariant.Check(_free.Writer.TryWrite(new Block(BlockMemory.Allocate(_blockBytes))));
        }

        _threads =
        [
            Start(HashBlocks),
            .. Enumerable.Range(0, writers).Select(_ => Start(WriteBlocks)),
        ];
    }

    /// <summary>Number of bytes added so far.</summary>
    public long Length => _offset + (_filling?.Length ?? 0);

    /// <summary>Returns the buffer for the next bytes; it is never empty.</summary>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public ValueTask<Memory<byte>> RoomAsync(CancellationToken cancellation)
    {
        ThrowIfFailed();
        return _filling is { } filling || _free.Reader.TryRead(out filling)
            ? new ValueTask<Memory<byte>>(Take(filling))
            : WaitAsync(cancellation);
    }

    /// <summary>Adds this many bytes, which the caller has written into the buffer.</summary>
    public void Advance(int count)
    {
        Invariant.Check(_filling is not null && count <= _blockBytes - _filling.Length);
        _filling.Length += count;
        if (_filling.Length == _blockBytes)
        {
            Pass(_filling);
        }
    }

    /// <summary>Adds a copy of these bytes.</summary>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public async ValueTask AppendAsync(ReadOnlyMemory<byte> data, CancellationToken cancellation)
    {
        while (data.Length > 0)
        {
            var room = await RoomAsync(cancellation);
            var count = Math.Min(room.Length, data.Length);
            data.Span[..count].CopyTo(room.Span);
            Advance(count);
            data = data[count..];
        }
    }

    /// <summary>Waits until all data is hashed and synced to the disk.</summary>
    /// <returns>The hash and the bytes after the hashed data; null if no hash was requested.</returns>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public async Task<(byte[] Hash, byte[] Trailer)?> CompleteAsync()
    {
        if (_filling is { } last)
        {
            Pass(last);
        }

        await StopAsync();
        ThrowIfFailed();
        _file.SyncData();
        return _hash?.Finish();
    }

    /// <summary>Stops the threads, and discards data that has not been written yet.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        Interlocked.CompareExchange(ref _failure, new ObjectDisposedException(nameof(BackupFileWriter)), null);
        await StopAsync();
        _hash?.Dispose();
    }

    // These threads block, on the disk or on each other, so they must not come from the thread pool.
    private static Task Start(Action body) =>
        Task.Factory.StartNew(
            body, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private async Task StopAsync()
    {
        _toHash.Complete();
        _toWrite.Complete();
        await Task.WhenAll(_threads);
    }

    private void ThrowIfFailed()
    {
        if (Volatile.Read(ref _failure) is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private async ValueTask<Memory<byte>> WaitAsync(CancellationToken cancellation)
    {
        var free = await _free.Reader.ReadAsync(cancellation);
        ThrowIfFailed();
        return Take(free);
    }

    private Memory<byte> Take(Block block)
    {
        _filling = block;
        return block.Memory[block.Length..];
    }

    private void Pass(Block block)
    {
        _filling = null;
        block.Offset = _offset;
        block.Users = 2;
        _offset += block.Length;
        _toHash.Add(block);
        _toWrite.Add(block);
    }

    private void Return(Block block)
    {
        if (block.Leave())
        {
            Invariant.Check(_free.Writer.TryWrite(block));
        }
    }

    private void HashBlocks()
    {
        while (_toHash.TryTake(out var block))
        {
            if (Volatile.Read(ref _failure) is null)
            {
                _hash?.Append(block.Memory.Span[..block.Length]);
            }

            Return(block);
        }
    }

    private void WriteBlocks()
    {
        while (_toWrite.TryTake(out var block))
        {
            try
            {
                if (Volatile.Read(ref _failure) is null)
                {
                    Write(block);
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                Interlocked.CompareExchange(ref _failure, failure, null);
            }

            Return(block);
        }
    }

    private void Write(Block block)
    {
        // The last block may end within a block of the disk. That part is written separately.
        var whole = block.Length - (block.Length % BlockMemory.BlockBytes);
        if (whole > 0)
        {
            _file.Write(block.Offset, block.Memory.Span[..whole]);
        }

        if (whole < block.Length)
        {
            _file.Write(block.Offset + whole, block.Memory.Span[whole..block.Length]);
        }

        _file.BeginSync(block.Offset, block.Length);
    }

    /// <summary>A reusable buffer.</summary>
    private sealed class Block(Memory<byte> memory)
    {
        private int _users;

        public Memory<byte> Memory { get; } = memory;

        public long Offset { get; set; }

        public int Length { get; set; }

        /// <summary>Number of threads that still use the buffer. It is set before they receive the buffer.</summary>
        public int Users
        {
            set => Volatile.Write(ref _users, value);
        }

        /// <summary>
        /// Ends one thread's use of the buffer. Returns true for the last thread; the buffer is then empty.
        /// </summary>
        public bool Leave()
        {
            if (Interlocked.Decrement(ref _users) > 0)
            {
                return false;
            }

            Length = 0;
            return true;
        }
    }
}
