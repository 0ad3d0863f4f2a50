using System.Runtime.InteropServices;
using Netcd.Store.Ranges;

namespace Netcd.State.Machine.KeyValues;

/// <summary>Records that belong to a body but are still in the store.</summary>
/// <param name="Position">Their position, as an offset in the body's own bytes.</param>
/// <param name="Records">The records, which the owner of this part must release.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BodyPart(int Position, RangeSelection Records);
