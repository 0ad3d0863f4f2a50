using Netcd.Proto.EtcdServer;

namespace Netcd.Extensions.Hosting;

/// <summary>One lead of one instance. A process that was suspended may have lost it without knowing.</summary>
/// <param name="IsLeader">A condition for transactions: this lead has not ended.</param>
/// <param name="Revision">
/// Each later leader has a higher number. Other stores can use it to refuse the writes of a former one.
/// </param>
public sealed record LeaderTerm(Compare IsLeader, long Revision);
