namespace Netcd.Offline.Dump;

/// <summary>Limits of what a dump prints, with their reasons.</summary>
internal static class DumpLimits
{
    /// <summary>
    /// Longer values are cut unless the user requests full output, so that a record stays readable on one line.
    /// </summary>
    internal const int ValueBytesShown = 96;
}
