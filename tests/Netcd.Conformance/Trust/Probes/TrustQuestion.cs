namespace Netcd.Conformance.Trust.Probes;

/// <summary>Who judges a PKI: a port of the server judges a client, and etcdctl judges a server.</summary>
internal enum TrustQuestion
{
    ClientPort,
    PeerPort,
    MetricsPort,
    Etcdctl,
}
