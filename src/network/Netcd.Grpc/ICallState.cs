namespace Netcd.Grpc;

/// <summary>Tells any thread whether the client of a pending call has given up. Returns at once.</summary>
public interface ICallState
{
    /// <summary>Whether the call was canceled, has passed its deadline, or has lost its connection.</summary>
    bool IsAbandoned(int streamId);
}
