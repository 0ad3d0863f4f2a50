namespace Netcd.Live.Reclaiming;

/// <summary>A live key, the number of writes since it was created, and the size of its value.</summary>
public sealed record RewrittenKey(ReadOnlyMemory<byte> Key, long Writes, long ValueBytes);
