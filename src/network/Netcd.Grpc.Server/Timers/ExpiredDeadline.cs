namespace Netcd.Grpc.Server.Timers;

/// <summary>
/// The data of an expired timer. It is copied under the wheel's lock, so that the timer can be reused at once.
/// </summary>
internal readonly record struct ExpiredDeadline(WheelTimer Entry, int StreamId, int Generation, long Due);
