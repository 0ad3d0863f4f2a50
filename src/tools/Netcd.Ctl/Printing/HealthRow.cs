namespace Netcd.Ctl.Printing;

/// <summary>The health of one endpoint. The error is empty if it is healthy.</summary>
internal sealed record HealthRow(string Endpoint, bool IsHealthy, string Took, string Error);
