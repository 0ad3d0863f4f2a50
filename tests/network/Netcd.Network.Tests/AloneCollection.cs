namespace Netcd.Network.Tests;

/// <summary>
/// No other test runs beside these. They measure the whole process, or start a child, which holds the files, locks and
/// sockets of all tests for a moment.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneCollection
{
    public const string Name = "alone";
}
