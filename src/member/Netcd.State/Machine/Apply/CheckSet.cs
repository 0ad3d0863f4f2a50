namespace Netcd.State.Machine.Apply;

/// <summary>The checks that a member makes before it carries out a request from the log.</summary>
/// <param name="Permissions">Whether to check the user's permissions, while auth is on.</param>
/// <param name="NoSpace">Whether requests that need space are refused.</param>
/// <param name="Corrupt">Whether all requests for keys and leases are refused.</param>
internal readonly record struct CheckSet(bool Permissions, bool NoSpace, bool Corrupt)
{
    private const byte PermissionsBit = 1;
    private const byte NoSpaceBit = 2;
    private const byte CorruptBit = 4;

    internal static CheckSet Decode(byte bits) =>
        new((bits & PermissionsBit) != 0, (bits & NoSpaceBit) != 0, (bits & CorruptBit) != 0);

    internal byte Encode() =>
        (byte)((Permissions ? PermissionsBit : 0) | (NoSpace ? NoSpaceBit : 0) | (Corrupt ? CorruptBit : 0));
}
