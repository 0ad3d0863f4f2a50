namespace Netcd.Bbolt;

/// <summary>
/// A sync or the write of a meta page failed, so the state on disk is unknown. The database accepts no more write
/// transactions. The process should stop; a new one opens whatever state the disk really has.
/// </summary>
public sealed class DatabaseFailedException(string path, Exception innerException)
    : IOException($"{path}: commit failed and the state on disk is unknown: {innerException.Message}", innerException);
