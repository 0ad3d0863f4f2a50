using Netcd.Base;

namespace Netcd.Bbolt.Compaction;

/// <summary>
/// Defragments a database by copying every bucket to a new one in key order, with pages filled to nine tenths.
/// </summary>
public static class DatabaseCopy
{
    /// <summary>etcd's defragLimit: the number of keys in a commit.</summary>
    public const int KeysPerCommit = 10_000;

    // A transaction keeps its values in memory, so large ones end it before it has that many keys.
    private const long BytesPerCommit = 64 << 20;

    private const double FillPercent = 0.9;

    /// <summary>
    /// Copies the state that <paramref name="source"/> pins to <paramref name="target"/>, a new database that nobody
    /// else uses. The copy is durable when this returns (unless the target is opened without sync). The caller must
    /// then replace the old file with the new one.
    /// </summary>
    /// <exception cref="CorruptionException">
    /// The source is damaged or has nested buckets, which etcd never creates.
    /// </exception>
    public static void Run(BboltReadTransaction source, BboltDatabase target, CancellationToken cancellationToken) =>
        Run(source, target, copied: null, cancellationToken);

    /// <summary>Copies a state and reports the progress.</summary>
    /// <param name="source">The state to copy.</param>
    /// <param name="target">A new, empty database.</param>
    /// <param name="copied">Receives the bytes of keys and values copied so far, before each commit.</param>
    /// <param name="cancellationToken">Checked between commits.</param>
    public static void Run(
        BboltReadTransaction source, BboltDatabase target, Action<long>? copied, CancellationToken cancellationToken)
    {
        var transaction = target.BeginWrite();
        try
        {
            var keys = 0;
            var bytes = 0L;
            var committedBytes = 0L;
            foreach (var name in source.BucketNames())
            {
                var from = source.Bucket(name);
                RequireLength(source, name, "the name of a bucket");
                var to = CreateBucket(transaction, name);
                var cursor = from.Cursor();
                for (var found = cursor.First(); found; found = cursor.Next())
                {
                    if (cursor.IsBucket)
                    {
                        throw new CorruptionException(source.Source.Path, "nested buckets cannot be copied");
                    }

                    if (++keys > KeysPerCommit || bytes - committedBytes >= BytesPerCommit)
                    {
                        cancellationToken.ThrowIfCancellationRequested();
                        copied?.Invoke(bytes);
                        transaction.Commit();
                        transaction = target.BeginWrite();
                        to = CreateBucket(transaction, name);
                        keys = 1;
                        committedBytes = bytes;
                    }

                    RequireLength(source, cursor.Key, "a key");
                    to.Append(cursor.Key, cursor.Value);
                    bytes += cursor.Key.Length + cursor.ValueBytes;
                }
            }

            transaction.Commit();
        }
        finally
        {
            transaction.Dispose();
        }
    }

    // A damaged page may contain such lengths. Reading tolerates them, but writing treats them as a caller's mistake.
    private static void RequireLength(BboltReadTransaction source, ReadOnlySpan<byte> key, string what)
    {
        if (key.IsEmpty || key.Length > BboltLimits.KeyBytesMax)
        {
            throw new CorruptionException(source.Source.Path, $"{what} has {key.Length} bytes");
        }
    }

    private static BboltWriteBucket CreateBucket(BboltWriteTransaction transaction, byte[] name)
    {
        var bucket = transaction.CreateBucket(name);
        bucket.FillPercent = FillPercent;
        return bucket;
    }
}
