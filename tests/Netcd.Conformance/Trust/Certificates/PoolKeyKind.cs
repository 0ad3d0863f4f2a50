namespace Netcd.Conformance.Trust.Certificates;

/// <summary>The algorithm and size of a key.</summary>
internal enum PoolKeyKind
{
    P256,
    P384,
    P521,
    Rsa1024,
    Rsa2048,
    Ed25519,
}
