namespace Netcd.Store.Storage;

/// <summary>A commit of the backend failed, so the state on disk is unknown and the member stops.</summary>
public sealed class BackendFailedException(string path, Exception failure)
    : IOException($"{path}: an earlier commit failed: {failure.Message}", failure);
