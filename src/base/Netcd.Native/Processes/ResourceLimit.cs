using System.Runtime.InteropServices;

namespace Netcd.Native.Processes;

/// <summary>struct rlimit; the largest value means no limit.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly struct ResourceLimit(ulong current, ulong maximum)
{
    internal readonly ulong Current = current;
    internal readonly ulong Maximum = maximum;
}
