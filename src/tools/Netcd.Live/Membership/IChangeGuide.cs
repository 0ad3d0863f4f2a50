namespace Netcd.Live.Membership;

/// <summary>Tells the operator how a change of members goes on, and what to start.</summary>
public interface IChangeGuide
{
    /// <summary>Receives a sentence about a step that is done.</summary>
    void Say(string sentence);

    /// <summary>Called while nothing can be measured. The text repeats until the reason changes.</summary>
    void Wait(string reason);

    /// <param name="reason">What the learner is doing.</param>
    /// <param name="advice">What to do if that takes long.</param>
    /// <param name="applied">The entries that it has applied; 0 while it does not answer.</param>
    /// <param name="committed">The entries that the cluster has.</param>
    void CatchUp(string reason, string advice, ulong applied, ulong committed);

    /// <summary>The member has this ID now, and must be started with this <c>--initial-cluster</c>.</summary>
    void AskToStart(ulong cluster, ulong id, NewMember member, string initialCluster);

    /// <summary>Returns the client URL of the member's own machine; null if it is unknown.</summary>
    string? FindOwnUrl(NewMember member);
}
