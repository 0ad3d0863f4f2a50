namespace Netcd.Simulation.Clients.Transport;

/// <summary>A response on a stream.</summary>
/// <param name="Bytes">The message.</param>
/// <param name="FollowsPressure">Whether the stream had refused any message before the member wrote this one.</param>
internal readonly record struct StreamMessage(byte[] Bytes, bool FollowsPressure);
