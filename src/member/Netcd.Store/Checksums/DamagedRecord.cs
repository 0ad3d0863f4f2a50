using System.Runtime.InteropServices;

namespace Netcd.Store.Checksums;

/// <summary>A record whose bytes are not those that were written.</summary>
/// <param name="Revision">Its main revision.</param>
/// <param name="Found">The checksum that it has.</param>
/// <param name="Expected">The checksum that it had.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct DamagedRecord(long Revision, uint Found, uint Expected);
