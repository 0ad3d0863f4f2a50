using System.Runtime.InteropServices;
using Netcd.State.Machine;

namespace Netcd.Server.Loops.SlowRequests;

/// <summary>The outcome of the last applied entry.</summary>
/// <param name="Refusal">Why its request was refused.</param>
/// <param name="Revision">Revision for the answer's header; 0 means the store's.</param>
/// <param name="BodyBytes">Length of the answer after the header.</param>
/// <param name="ProposedAt">Timestamp of its proposal; 0 if nobody on this member waited for it.</param>
/// <param name="IsPhysical">Whether it is a compaction that is answered when it is finished.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Outcome(
    Refusal Refusal, long Revision, long BodyBytes, long ProposedAt, bool IsPhysical = false);
