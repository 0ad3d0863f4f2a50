namespace Netcd.Grpc.Client;

/// <summary>A call ended with a status other than OK.</summary>
/// <param name="status">The status.</param>
/// <param name="isUnsent">Whether the call certainly reached no server, because no connection was made or the server
/// refused it.</param>
/// <param name="inner">The underlying error.</param>
public sealed class GrpcException(Status status, bool isUnsent = false, Exception? inner = null)
    : Exception($"rpc error: code = {status.Code} desc = {status.Message}", inner)
{
    public Status Status { get; } = status;

    public StatusCode Code => Status.Code;

    /// <summary>Whether the call certainly reached no server. It may then be repeated, whatever it does.</summary>
    public bool IsUnsent { get; } = isUnsent;
}
