namespace Netcd.Proxy.Discovery;

/// <summary>Looks up DNS SRV records.</summary>
public interface ISrvRecords
{
    /// <summary>Returns the records of a name, the preferred ones first.</summary>
    /// <exception cref="SrvException">The name has no SRV records, or no name server answered.</exception>
    Task<IReadOnlyList<SrvEndpoint>> LookUpAsync(string name, CancellationToken cancellation);
}
