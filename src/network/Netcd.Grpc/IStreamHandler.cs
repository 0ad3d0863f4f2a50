namespace Netcd.Grpc;

/// <summary>Handles the calls of a streaming method. Runs on the connection's thread and must not block.</summary>
public interface IStreamHandler
{
    /// <summary>
    /// Starts a call. To reject it, call <see cref="StreamOut.Finish"/> and return any object. Only its <see
    /// cref="IStreamCall.OnClosed"/> will be called.
    /// </summary>
    IStreamCall Open(in CallHead head, StreamOut output);
}
