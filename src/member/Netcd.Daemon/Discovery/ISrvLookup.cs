using Netcd.Client;

namespace Netcd.Daemon.Discovery;

internal interface ISrvLookup
{
    /// <summary>Returns the targets of a name's SRV records, the preferred ones first.</summary>
    /// <exception cref="DiscoveryException">The name has no SRV records, or no name server answered.</exception>
    Task<IReadOnlyList<ServiceRecord>> LookUpAsync(string name, CancellationToken cancellation);
}
