namespace Netcd.Load.Workloads;

/// <summary>One kind of request, which is sent repeatedly.</summary>
/// <param name="Path">The gRPC method.</param>
/// <param name="Request">Creates the message of the n-th request.</param>
internal sealed record LoadRequests(string Path, Func<int, byte[]> Request);
