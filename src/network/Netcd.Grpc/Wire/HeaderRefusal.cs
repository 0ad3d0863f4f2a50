namespace Netcd.Grpc.Wire;

/// <summary>The response to a request with invalid headers: one header block that ends the stream.</summary>
/// <param name="HttpStatus">The <c>:status</c>.</param>
/// <param name="Status">The gRPC status in the same block.</param>
public sealed record HeaderRefusal(int HttpStatus, Status Status);
