namespace Netcd.Inspect.Access;

/// <param name="GrantedSeconds">The time to live that the lease gets at each renewal.</param>
/// <param name="RemainingSeconds">The time until it expires; null in a file, where no time passes.</param>
/// <param name="Keys">Some of its keys, in order.</param>
public sealed record LeaseFacts(long GrantedSeconds, long? RemainingSeconds, IReadOnlyList<ReadOnlyMemory<byte>> Keys);
