namespace Netcd.Load.Echo;

/// <summary>What the bare server does between a request and its answer.</summary>
internal enum EchoWork
{
    None,

    /// <summary>It writes the request to a file and syncs that. Requests that arrive together share the sync.</summary>
    Sync,

    /// <summary>Without TLS, it sends the answer as <see cref="ScatteredRecords"/>.</summary>
    Gather,
}
