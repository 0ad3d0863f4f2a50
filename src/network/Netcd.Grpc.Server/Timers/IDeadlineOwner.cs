namespace Netcd.Grpc.Server.Timers;

/// <summary>Receives expired deadlines on a timer thread. Must not block.</summary>
internal interface IDeadlineOwner
{
    void OnDeadline(int streamId, int generation);
}
