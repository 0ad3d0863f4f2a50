namespace Netcd.State.Machine;

/// <summary>The member cannot start with the given flags and data. The message is for the operator.</summary>
public sealed class MemberStartException(string message) : Exception(message)
{
    /// <summary>Whether another member's database would let it start.</summary>
    internal bool NeedsDatabase { get; init; }

    /// <summary>Whether the only voter's log is older than its database.</summary>
    public bool IsLogBehind { get; init; }
}
