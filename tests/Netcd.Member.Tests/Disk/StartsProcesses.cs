namespace Netcd.Disk.Tests;

/// <summary>These tests run alone, because a new child process holds the files and locks of all tests for a moment.</summary>
[CollectionDefinition(nameof(StartsProcesses), DisableParallelization = true)]
public sealed class StartsProcesses;
