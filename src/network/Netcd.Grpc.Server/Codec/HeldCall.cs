using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>A complete request whose handler has not been called yet.</summary>
internal sealed record HeldCall(Http2Stream Stream, GrpcUnaryCall Call, byte[] Message);
