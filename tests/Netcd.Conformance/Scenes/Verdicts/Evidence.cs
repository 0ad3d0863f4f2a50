namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>How much one bad figure proves.</summary>
internal enum Evidence
{
    /// <summary>It depends on the machine's speed, and on chance.</summary>
    Timed,

    /// <summary>It depends on chance, but a slow machine gives the same.</summary>
    Lasting,

    /// <summary>It is a wrong answer, and counts the first time.</summary>
    Wrong,
}
