using System.Runtime.InteropServices;

namespace Netcd.Server.Loops.SlowRequests;

/// <summary>A finished step of a request.</summary>
/// <param name="Name">Upstream's name for the step.</param>
/// <param name="At">Timestamp of its end.</param>
/// <param name="Fields">Details of the step, as <c>{name:value; }</c>; may be empty.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct TraceStep(string Name, long At, string Fields = "");
