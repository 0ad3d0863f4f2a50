namespace Netcd.Live.Reclaiming;

/// <summary>The space that the keys of a folder take up.</summary>
/// <param name="Prefix">The common prefix of the keys.</param>
/// <param name="Keys">The number of live keys.</param>
/// <param name="Bytes">The size of these keys and their values.</param>
/// <param name="OldBytes">The size of the old revisions; null if the history was not read.</param>
public sealed record FolderSpace(ReadOnlyMemory<byte> Prefix, long Keys, long Bytes, long? OldBytes);
