namespace Netcd.Recording;

/// <summary>A member's database is damaged, so it has no usable snapshot. Another member's may be sound.</summary>
internal sealed class DamagedDatabaseException(string message, Exception inner) : IOException(message, inner);
