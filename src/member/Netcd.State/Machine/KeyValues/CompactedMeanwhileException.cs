namespace Netcd.State.Machine.KeyValues;

/// <summary>The revision of a read-only transaction was compacted while it ran, so it must start again.</summary>
public sealed class CompactedMeanwhileException() : Exception("the revision was compacted during the read");
