namespace Netcd.Recording;

/// <summary>A snapshot arrived whole, but the member's database is damaged. Another member's may be sound.</summary>
internal sealed class DamagedDatabaseException(string message, Exception inner) : IOException(message, inner);
