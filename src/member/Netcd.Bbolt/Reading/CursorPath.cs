using System.Runtime.CompilerServices;

namespace Netcd.Bbolt.Reading;

/// <summary>Branch levels of a cursor from the root down, stored in the cursor itself to avoid allocations.</summary>
[InlineArray(BboltLimits.TreeDepthMax)]
internal struct CursorPath
{
    private CursorLevel _first;
}
