using System.Runtime.InteropServices;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Loops.Waiting;

/// <summary>A proposal whose result somebody is waiting for.</summary>
/// <param name="Waiter">Receives the result.</param>
/// <param name="Started">Timestamp of the proposal.</param>
/// <param name="Bytes">Encoded length of the request.</param>
/// <param name="IsHeld">Whether it waits for a leader in the raft loop, and was never passed to raft.</param>
/// <param name="Kind">The kind of request; none for a change of members.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct PendingRequest(
    IProposalWaiter Waiter, long Started, int Bytes, bool IsHeld = false, InternalRequestKind Kind = default);
