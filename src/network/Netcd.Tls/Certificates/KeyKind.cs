namespace Netcd.Tls.Certificates;

/// <summary>The algorithm of a key.</summary>
internal enum KeyKind
{
    /// <summary>An algorithm with which Go neither signs nor verifies.</summary>
    Other,
    Rsa,
    Ecdsa,
    Ed25519,
}
