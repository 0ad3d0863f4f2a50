using System.Runtime.InteropServices;
using Netcd.Base;

namespace Netcd.Store.Tests;

/// <summary>One change in a <see cref="HistoryModel"/>. The key is a number, and a deletion has version 0.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct ModelChange(Revision Revision, int Key, long Created, long Version, int ValueBytes)
{
    public long Main => Revision.Main;

    public bool IsTombstone => Version == 0;
}
