namespace Netcd.Store.Storage;

/// <summary>
/// Location of a record's stored bytes in one <see cref="BackendView"/>; meaningless for other views.
/// </summary>
/// <param name="Position">
/// If not negative, the offset in the backend's file. If negative, <c>~(slot * 2)</c> in the frozen buffer or <c>~(slot
/// * 2 + 1)</c> in the active one.
/// </param>
/// <param name="Length">Bytes of the record.</param>
/// <param name="Checksum">The CRC-32C that they must have.</param>
public readonly record struct RecordLocation(long Position, int Length, uint Checksum);
