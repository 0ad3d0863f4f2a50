namespace Netcd.Offline;

/// <summary>Reports the progress of a long operation. It is called often, but by only one thread at a time.</summary>
/// <param name="work">The operation in plain words, such as "copying".</param>
/// <param name="done">Number of bytes or records processed so far.</param>
/// <param name="total">Total number of bytes or records.</param>
public delegate void OfflineProgress(string work, long done, long total);
