using System.Text;
using Netcd.Base;
using Netcd.Conformance.Trust.Certificates;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>
/// The certificates, files and flags of one case. It starts as an ordinary PKI, which oddities then change. All names
/// contain the seed, so that many PKIs can share a CA file.
/// </summary>
internal sealed class Pki
{
    private readonly Prng _random;
    private readonly StringBuilder _description = new();
    private readonly Dictionary<PoolKeyKind, int> _keysTaken = [];
    private readonly List<CertificateDraft> _path = [];

    public Pki(int seed)
    {
        Seed = seed;
        _random = new Prng((ulong)seed);
        Root = NewCa("root");
        Leaf = CertificateDraft.Leaf(NameOf("member"), NewKey(), Root);
        _path.AddRange([Root, Leaf]);
        CaFile.Add(new(Root));
        CertFile.Add(new(Leaf));
        for (var count = Choose(0, 0, 0, 0, 1, 1, 1, 1, 2, 3); count > 0; count--)
        {
            AddIntermediate();
        }

        Host = Choose("127.0.0.1", "127.0.0.1", "localhost");
    }

    public int Seed { get; }

    public CertificateDraft Root { get; }

    public CertificateDraft Leaf { get; }

    /// <summary>The certificates from the root to the leaf.</summary>
    public IReadOnlyList<CertificateDraft> Path => _path;

    public List<FileBlock> CaFile { get; } = [];

    public List<FileBlock> CertFile { get; } = [];

    /// <summary>Writes the key file.</summary>
    public Func<PoolKey, string> KeyFile { get; set; } = key => Der.Pem("PRIVATE KEY", key.Pkcs8);

    /// <summary>Changes the whole text of the CA file and of the certificate file.</summary>
    public Func<string, string> Layout { get; set; } = text => text;

    /// <summary>The contents of the revocation list's file, one after the other. The last one is compared.</summary>
    public List<Func<byte[]>> RevocationLists { get; } = [];

    /// <summary>The host in etcdctl's endpoint.</summary>
    public string Host { get; set; }

    /// <summary>The value of <c>--client-cert-allowed-hostname</c>. With it, peers need the name "member".</summary>
    public string? AllowedHostname { get; set; }

    /// <summary>Whether the CA file cannot be shared, for example because it may keep a program from starting.</summary>
    public bool IsAlone { get; set; }

    /// <summary>Whether the programs also get the leaf's files as their own pair.</summary>
    public bool IsOwnPair { get; set; }

    /// <summary>Whether the files are written without the forms that only netcd reads. All certificates stay.</summary>
    public bool IsPlain { get; set; }

    public string CaText => IsPlain
        ? string.Concat(CaFile.Where(block => block.Certificate is not null).Select(block => block.Render()))
        : Layout(string.Concat(CaFile.Select(block => block.Render())));

    public string CertText => string.Concat(CertFile.Select(block => block.Render())) is var text && IsPlain ? text : Layout(text);

    /// <summary>The certificates that the probes send.</summary>
    public IReadOnlyList<CertificateDraft> Sent => [.. CertFile.Select(one => one.Certificate).OfType<CertificateDraft>()];

    /// <summary>Whether a port that checks the client's address can decide without asking a name server.</summary>
    public bool NeedsNoLookup => DraftParts.Words(Leaf.NameWords) is var names
        && (names.Contains(DraftParts.Loopback) || names.All(name => !name.StartsWith("dns:") || name == "dns:localhost"));

    public void Apply(Oddity oddity)
    {
        _description.Append("; ").Append(oddity.Name);
        oddity.Apply(this);
    }

    /// <summary>Whether the description has these words.</summary>
    public bool Has(string words) => _description.ToString().Contains(words);

    public bool Percent(int percent) => _random.Percent(percent);

    /// <summary>Chooses at random, without a trace in the description.</summary>
    public T Choose<T>(params IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    /// <summary>Chooses at random, and adds the choice to the description.</summary>
    public T Pick<T>(params IReadOnlyList<T> choices) => Note(Choose(choices));

    /// <summary>Chooses one of several named values, and adds its name to the description.</summary>
    public T PickNamed<T>(params (string Name, T Value)[] choices)
    {
        var (name, value) = Choose(choices);
        Note(name);
        return value;
    }

    /// <summary>Runs one of several named changes.</summary>
    public void Either(params (string Name, Action Change)[] choices) => PickNamed(choices)();

    public T Note<T>(T choice)
    {
        _description.Append(" [").Append(choice).Append(']');
        return choice;
    }

    public CertificateDraft Any() => Pick(Path);

    public CertificateDraft AnyCa() => Pick(_path[..^1]);

    /// <summary>Picks a certificate that the root or another CA has signed.</summary>
    public CertificateDraft AnyIssued() => Pick(_path[1..]);

    /// <summary>Picks a CA between the root and the leaf, and adds one if there is none.</summary>
    public CertificateDraft AnyIntermediate() => _path.Count == 2 ? Note(AddIntermediate()) : Pick(_path[1..^1]);

    /// <summary>Picks a certificate for a change after which a program may not read it at all.</summary>
    public CertificateDraft AnyToDamage()
    {
        IsAlone = true;
        return Any();
    }

    public CertificateDraft AddIntermediate()
    {
        var added = NewCa($"intermediate {_path.Count - 1}", _path[^2]);
        _path.Insert(_path.Count - 1, added);
        Leaf.Issuer = added;
        CertFile.Insert(Math.Min(1, CertFile.Count), new(added));
        return added;
    }

    public byte[] NameOf(string commonName, byte type = Der.Utf8) => DraftParts.Name($"seed {Seed}", commonName, type);

    public CertificateDraft NewCa(string role, CertificateDraft? issuer = null) =>
        CertificateDraft.Ca(role, NameOf(role), NewKey(), issuer);

    /// <summary>Returns a key that this PKI does not have yet.</summary>
    public PoolKey NewKey(PoolKeyKind? kind = null)
    {
        var chosen = kind ?? _random.Next(100) switch
        {
            < 64 => PoolKeyKind.P256,
            < 80 => PoolKeyKind.Rsa2048,
            < 85 => PoolKeyKind.P384,
            < 88 => PoolKeyKind.P521,
            _ => PoolKeyKind.Ed25519,
        };
        return PoolKey.Get(chosen, _keysTaken[chosen] = _keysTaken.GetValueOrDefault(chosen) + 1);
    }

    /// <summary>Puts other certificates in the place of one, in whichever file it is.</summary>
    public void Replace(CertificateDraft old, params CertificateDraft[] others)
    {
        foreach (var file in new[] { CaFile, CertFile })
        {
            if (file.FindIndex(block => block.Certificate == old) is var index and >= 0)
            {
                file.RemoveAt(index);
                file.InsertRange(index, others.Select(other => new FileBlock(other)));
            }
        }
    }

    /// <summary>Adds a block anywhere in the CA file, or anywhere after the leaf in the certificate file.</summary>
    public void Insert(List<FileBlock> file, FileBlock block) =>
        file.Insert(_random.Next(file == CertFile ? Math.Min(1, file.Count) : 0, file.Count), block);

    public override string ToString() =>
        $"{string.Join(" > ", _path.Select(one => one.Key.Kind))}, host {Host}{_description}";
}
