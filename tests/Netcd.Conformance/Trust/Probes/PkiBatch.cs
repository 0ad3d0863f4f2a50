using Netcd.Conformance.Trust.Certificates;
using Netcd.Conformance.Trust.Generator;
using Netcd.TestKit;

namespace Netcd.Conformance.Trust.Probes;

/// <summary>PKIs that share one CA file, one set of flags, and one start of each program.</summary>
internal sealed class PkiBatch : IDisposable
{
    private const int SizeMax = 40;

    private readonly TemporaryDirectory _directory = new();

    public PkiBatch(IReadOnlyList<Pki> pkis)
    {
        Pkis = pkis;
        var own = pkis[0].IsOwnPair ? pkis[0] : new Pki(0);
        OwnKey = own.Leaf.Key = pkis[0].IsOwnPair ? own.Leaf.Key : PoolKey.Get(PoolKeyKind.P256, 0);
        File.WriteAllText(CaFile, string.Concat(pkis.Select(pki => pki.CaText)));
        File.WriteAllText(CertFile, own.CertText);
        File.WriteAllText(KeyFile, own.KeyFile(OwnKey));

        // Everything is signed here, because the programs are then asked side by side.
        Chains = pkis.ToDictionary(pki => pki, pki => pki.Sent.Select(one => one.Encode()).ToArray());
        Lists = pkis.ToDictionary(pki => pki, pki => pki.RevocationLists.Select(make => make()).ToArray());
    }

    public IReadOnlyList<Pki> Pkis { get; }

    public IReadOnlyDictionary<Pki, byte[][]> Chains { get; }

    public IReadOnlyDictionary<Pki, byte[][]> Lists { get; }

    /// <summary>The key of the programs' own pair.</summary>
    public PoolKey OwnKey { get; }

    public string CaFile => PathOf("ca.crt");

    public string CertFile => PathOf("own.crt");

    public string KeyFile => PathOf("own.key");

    public static IEnumerable<Pki[]> Split(IEnumerable<Pki> pkis) => pkis
        .GroupBy(pki => (pki.IsAlone || pki.IsOwnPair ? pki.Seed : 0, pki.AllowedHostname, pki.RevocationLists is []))
        .SelectMany(group => group.Chunk(SizeMax));

    public string PathOf(string name) => _directory.File(name);

    public ProbeHandshake HandshakeOf(Pki pki, Stream stream) => new(stream, Chains[pki], pki.Leaf.Key, OwnKey);

    /// <summary>Writes the files of one PKI to a folder.</summary>
    public void Keep(Pki pki, string folder)
    {
        string In(string name) => Path.Combine(Directory.CreateDirectory(folder).FullName, name);
        File.WriteAllText(In("ca.crt"), pki.CaText);
        File.WriteAllText(In("leaf.crt"), pki.CertText);
        File.WriteAllText(In("leaf.key"), pki.KeyFile(pki.Leaf.Key));
        File.Copy(CaFile, In("batch-ca.crt"), overwrite: true);
        foreach (var (index, list) in Lists[pki].Index())
        {
            File.WriteAllBytes(In($"list-{index + 1}.crl"), list);
        }
    }

    public void Dispose() => _directory.Dispose();
}
