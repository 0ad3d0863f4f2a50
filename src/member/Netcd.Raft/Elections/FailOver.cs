using Netcd.Raft.Messages;

namespace Netcd.Raft.Elections;

/// <summary>
/// Decides when a member campaigns after it was told that its leader's process is gone. Only the timing is different:
/// campaigns and votes follow the same rules as after an election timeout. See
/// docs/adr/0004-a-lost-connection-to-the-leader-starts-an-election.md.
/// </summary>
/// <remarks>
/// Off until the leader is reported gone, then on for a window of ticks, then spent until a leader is heard from again.
/// One loss therefore gives one bounded window, however often it is reported.
/// <code>
/// reported gone    on: the first of the other voters campaigns at once, the next one a tick later, and so on
/// pre-vote fails   again at the next tick: the others may not have been told yet, or keep a lease (Go etcd does)
/// pre-vote given   wait two or three ticks for the member that asked
/// vote asked/given wait three to five ticks, and twice that after the next: votes must become durable
/// leader heard     off
/// </code>
/// </remarks>
internal sealed class FailOver(int electionTicks)
{
    private const int RetryTicks = 1;
    private const int YieldTicks = 2;
    private const int FirstVoteTicks = 3;

    /// <summary>How long to keep a pre-vote request that arrives before the report, to answer it afterwards.</summary>
    private const int EarlyTicksMax = 2;

    private bool _isSpent;
    private int _windowTicks;
    private int _waitTicks;
    private int _voteTicks;
    private Message? _early;
    private int _earlyTicks;

    /// <summary>Whether the leader was reported gone, no other has appeared, and the window is not over.</summary>
    public bool IsOn => _windowTicks > 0;

    /// <summary>
    /// One and a half election timeouts: by then, the leases of members that were not told have also ended.
    /// </summary>
    public int WindowTicks => electionTicks + (electionTicks / 2);

    /// <summary>Opens the window; false if this loss has already had its window.</summary>
    public bool TryBegin(int waitTicks)
    {
        if (IsOn || _isSpent)
        {
            return false;
        }

        _isSpent = true;
        _windowTicks = WindowTicks;
        _waitTicks = waitTicks;
        _voteTicks = FirstVoteTicks;
        return true;
    }

    /// <summary>Ends the window, because a leader was heard from.</summary>
    public void End()
    {
        _windowTicks = 0;
        _isSpent = false;
    }

    /// <summary>Counts one tick of a member that does not lead; returns whether it campaigns now.</summary>
    public bool Tick()
    {
        if (_early is not null && ++_earlyTicks > EarlyTicksMax)
        {
            _early = null;
        }

        if (_windowTicks == 0)
        {
            return false;
        }

        _windowTicks--;
        return --_waitTicks <= 0 && IsOn;
    }

    /// <summary>Notes that this member asked for pre-votes. If they are not granted, it asks again.</summary>
    public void Asked() => _waitTicks = RetryTicks;

    /// <summary>Notes that this member granted a pre-vote.</summary>
    public void Yield(Prng random)
    {
        if (IsOn)
        {
            _waitTicks = YieldTicks + random.Next(2);
        }
    }

    /// <summary>
    /// Notes that a vote was requested or granted, so that this or the other member should soon lead.
    /// </summary>
    public void AwaitVotes(Prng random)
    {
        if (IsOn)
        {
            _waitTicks = _voteTicks + random.Next(_voteTicks);
            _voteTicks *= 2;
        }
    }

    /// <summary>
    /// Keeps a pre-vote request that cannot be answered while this member has a lease on the leader. Reports of a lost
    /// leader reach the members at different times.
    /// </summary>
    public void KeepEarly(Message preVote)
    {
        _early = preVote;
        _earlyTicks = 0;
    }

    public Message? TakeEarly()
    {
        var early = _early;
        _early = null;
        return early;
    }
}
