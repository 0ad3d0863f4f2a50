using Netcd.Grpc.Client;

namespace Netcd.Client.Telemetry;

/// <summary>
/// Receives the events of a client. The client reaches logging and metrics only through this interface, so a program
/// that does not use them loads neither library, and trimming removes both. Methods are called on any thread, and do
/// not throw.
/// </summary>
internal interface IClientObserver
{
    /// <summary>Waits for a call that began at a timestamp of this clock, and passes on its result or error.</summary>
    Task<byte[]> ObserveAsync(string path, TimeProvider time, long began, Task<byte[]> call);

    void AttemptFailed(string endpoint, string path, GrpcException problem);

    void ConnectionFailed(string endpoint, GrpcException problem);

    void StreamFailed(string endpoint, GrpcException problem);

    void SetAside(string endpoint);

    void Warn(string warning);

    void LeaseLost(long lease);
}
