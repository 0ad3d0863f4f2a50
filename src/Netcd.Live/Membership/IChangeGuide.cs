namespace Netcd.Live.Membership;

/// <summary>Tells the operator how a change of members goes on, and what to start.</summary>
public interface IChangeGuide
{
    /// <summary>Receives a sentence about a step that is done.</summary>
    void Say(string sentence);

    /// <summary>Called while nothing can be measured. The text repeats until the reason changes.</summary>
    /// <param name="reason">What the change waits for.</param>
    /// <param name="advice">What to do if that takes long; empty for nothing.</param>
    void Wait(string reason, string advice = "");

    void CatchUp(NewMember member, ulong applied, ulong committed);

    /// <summary>The member was added, and must now be started with this <c>--initial-cluster</c>.</summary>
    void AskToStart(NewMember member, string initialCluster);
}
