using Netcd.Base;

namespace Netcd.Server.Loops.Peers;

/// <summary>How this member gets on with another.</summary>
/// <param name="Id">The other member.</param>
/// <param name="IsActive">Whether it is heard from.</param>
/// <param name="LastError">Why a stream from it last failed, and when; null if none has.</param>
public sealed record PeerContact(MemberId Id, bool IsActive, (string Text, DateTimeOffset Time)? LastError);
