using System.Runtime.CompilerServices;

namespace Netcd.Store.Auth.Passwords;

/// <summary>
/// One of Blowfish's four tables. The compiler knows its length, so indexing it with a byte needs no bounds check.
/// </summary>
[InlineArray(Length)]
internal struct SubstitutionBox
{
    public const int Length = 256;

    private uint _first;
}
