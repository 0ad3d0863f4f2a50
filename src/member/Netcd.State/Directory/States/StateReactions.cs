using Netcd.Base;

namespace Netcd.State.Directory.States;

/// <summary>What an opened member tells its <see cref="MemberStateKeeper"/>, and does after a transition.</summary>
/// <param name="IsOnlyVoter">Whether no other voter has a copy of the data.</param>
/// <param name="HasLeader">Whether it knows a leader.</param>
/// <param name="Reached">The last entry that may have been applied, now or before the start.</param>
/// <param name="DamageNoted">Called when the only voter has noted new damage.</param>
/// <param name="QuarantineBegun">Called once, when the member has to close its database.</param>
/// <param name="Failed">Called with the first failure, on the thread that found it.</param>
public sealed record StateReactions(
    Func<bool> IsOnlyVoter,
    Func<bool> HasLeader,
    Func<LogIndex> Reached,
    Action DamageNoted,
    Action<CorruptionException> QuarantineBegun,
    Action<Exception> Failed);
