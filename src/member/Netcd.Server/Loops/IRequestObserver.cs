namespace Netcd.Server.Loops;

/// <summary>Is told of each request in the log that this member applies, before anybody gets its answer.</summary>
public interface IRequestObserver
{
    /// <summary>Called on any thread before the member proposes a request that no client has made.</summary>
    void ProposingOwn(ulong id);

    /// <summary>Called by the applier, so it must not block or throw.</summary>
    void Applied(in AppliedRequest request);
}
