namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>Why netcd may be worse in some figures of a scene.</summary>
internal sealed record Excuse(string Reason, IReadOnlyList<Measure> Measures);
