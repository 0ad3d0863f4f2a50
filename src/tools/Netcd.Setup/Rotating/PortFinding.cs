using Netcd.Setup.Plans;

namespace Netcd.Setup.Rotating;

/// <summary>Whether one port of a member is ready for the next step of a rotation.</summary>
/// <param name="Member">The member.</param>
/// <param name="Side">"client" or "peer".</param>
/// <param name="State">The result.</param>
public sealed record PortFinding(MemberHost Member, string Side, PortState State);
