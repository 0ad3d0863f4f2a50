using Netcd.Conformance.Trust.Certificates;
using Netcd.Conformance.Trust.Probes;

namespace Netcd.Conformance.Trust;

/// <summary>A known case that Go accepts and netcd treats differently.</summary>
/// <param name="Words">Words of its item under "Differences from Go's TLS" in <c>docs/reference/differences.md</c>.</param>
/// <param name="Reason">Why netcd differs.</param>
/// <param name="Covers">Whether a difference is this one.</param>
internal sealed record ListedDifference(string Words, string Reason, Func<TrustResult, bool> Covers)
{
    public static readonly ListedDifference[] All =
    [
        new("security level", "OpenSSL does not sign with a key below the system's security level",
            result => result is { Pki: { IsOwnPair: true, Leaf.Key.Kind: PoolKeyKind.Rsa1024 }, Netcd.HasEnded: true }),
        new("A certificate and key of its own that cannot complete a handshake", "Go sends a block that only the probe does not refuse",
            result => result is { Pki.IsOwnPair: true, Netcd.HasEnded: true }
                && (result.Pki.Has("own certificate file [False] [an empty block]")
                    || result.Pki.Has("own certificate file [False] [no certificate in its block]"))),
        new("several lists in one file", "netcd reads all revocation lists of a file, and Go only the first",
            result => result is { Question: not TrustQuestion.Etcdctl, Netcd: { Accepts: false, HasEnded: false } }
                && result.Pki.Has("[with the leaf] [second in PEM]")),
        new("a field after its signature", "OpenSSL cannot read such a certificate",
            result => !result.Netcd.Accepts && result.Pki.Has("[a field after it]")),
    ];

    /// <summary>
    /// Forms of files that netcd's releases have always read, and Go does not: words of the oddity, and of the row.
    /// </summary>
    public static readonly (string Oddity, string Words)[] FileForms =
    [
        ("[a byte order mark]", "with a byte-order mark"), ("[indented]", "indented"),
        ("[no line ends between blocks]", "no line breaks"), ("[a comment before PEM]", "in PEM after other text"),
        ("in the CA file [a key]", "A key or another block in the CA file"),
        ("in the CA file [curve parameters]", "A key or another block in the CA file"),
    ];
}
