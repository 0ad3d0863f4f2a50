namespace Netcd.Live;

/// <summary>What an endpoint has told of its cluster.</summary>
/// <param name="Endpoint">As it was given.</param>
/// <param name="ClusterId">In hexadecimal digits; empty if it has not told.</param>
/// <param name="Addresses">Where the members of that cluster serve clients, as HOST:PORT.</param>
/// <param name="Problem">Why it has not told.</param>
public sealed record EndpointCluster(
    string Endpoint, string ClusterId, IReadOnlyList<string> Addresses, string Problem);
