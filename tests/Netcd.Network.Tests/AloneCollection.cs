namespace Netcd.Network.Tests;

/// <summary>Tests that measure the memory or the open files of the process. No other test runs at the same time.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneCollection
{
    public const string Name = "alone";
}
