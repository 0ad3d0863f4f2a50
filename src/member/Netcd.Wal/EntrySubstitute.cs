using Netcd.Base.Records;

namespace Netcd.Wal;

/// <summary>
/// Returns what to keep in place of an entry's data, or null to keep the data itself. A log can hold gigabytes of it.
/// </summary>
/// <param name="entry">An entry that was read and checked. Its data is valid only during the call.</param>
public delegate byte[]? EntrySubstitute(in Entry entry);
