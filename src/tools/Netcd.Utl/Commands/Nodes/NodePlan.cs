namespace Netcd.Utl.Commands.Nodes;

/// <param name="Steps">What is left to do. After an interruption, the next plan begins where this one ended.</param>
/// <param name="Result">What to say at the end.</param>
internal sealed record NodePlan(IReadOnlyList<NodeStep> Steps, string Result)
{
    /// <summary>Whether no other such plan may run at the same time.</summary>
    public bool MovesData { get; init; }
}
