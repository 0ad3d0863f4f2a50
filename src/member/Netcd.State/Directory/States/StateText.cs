namespace Netcd.State.Directory.States;

/// <summary>What operators are told of a <see cref="MemberState"/>. It has nothing of the data.</summary>
public static class StateText
{
    /// <summary>The state's name, which never changes, and why the member is in it.</summary>
    public static (string Name, string Reason) Of(MemberState state) => state switch
    {
        MemberState.Opening => ("opening", "it is reading its files"),
        MemberState.Joining => ("joining", "it has not caught up with a leader since its start"),
        MemberState.Abstaining => ("abstaining", "its log has lost entries, and no leader has sent them again"),
        MemberState.Serving => ("serving", ""),
        MemberState.ServingWithDamage =>
            ("serving-with-damage", "the database is damaged, and no other voter has a copy"),
        MemberState.Leaderless => ("leaderless", "it has lost its leader"),
        MemberState.EnteringQuarantine => ("entering-quarantine", "the database is damaged"),
        MemberState.Quarantined => ("quarantined", "the database is damaged"),
        MemberState.Reopening => ("reopening", "it is reading its files again, to begin or end a quarantine"),
        MemberState.Removed => ("removed", "it has been removed from the cluster"),
        MemberState.Stopping => ("stopping", "it is finishing its calls, and closing its files"),
        _ => ("failed", "it has met a fatal error"),
    };
}
