using Netcd.Fuzzing.Targets;

namespace Netcd.Fuzzing;

internal static class FuzzTargets
{
    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        new RequestTarget(), new RecordTarget(), new SnapshotFileTarget(), new PeerStreamTarget(), new HpackTarget(),
        new Http2Target(), new GatewayJsonTarget(), new WalTarget(), new PemTarget(), new KeyPairTarget(),
        new CertificateTarget(),
        new BboltTarget(),
    ];

    public static FuzzTarget Named(string name) => All.Single(target => target.Name == name);
}
