namespace Netcd.Tls.Certificates;

/// <summary>
/// The four extensions about certificate policies (RFC 5280 section 4.2.1). A policy is its identifier in hexadecimal.
/// A count that is negative or absent sets no limit.
/// </summary>
internal sealed class PolicyExtensions
{
    /// <summary>2.5.29.32.0, which stands for every policy.</summary>
    public const string Any = "551D2000";

    public HashSet<string> Asserted { get; } = new(StringComparer.Ordinal);

    public List<(string OfIssuer, string OfSubject)> Mappings { get; } = [];

    /// <summary>After this many further certificates, a chain needs a policy.</summary>
    public long RequireExplicit { get; private set; } = -1;

    /// <summary>After this many further certificates, policies may not be mapped.</summary>
    public long InhibitMapping { get; private set; } = -1;

    /// <summary>After this many further certificates, <see cref="Any"/> does not count.</summary>
    public long InhibitAny { get; private set; } = -1;

    public void ReadAsserted(ReadOnlyMemory<byte> value)
    {
        for (var list = new DerReader(value, "x509: invalid certificate policies").Enter(); list.HasData;)
        {
            if (!Asserted.Add(Convert.ToHexString(list.Enter().ReadLongIdentifier().Span)))
            {
                throw list.Malformed();
            }
        }
    }

    public void ReadMappings(ReadOnlyMemory<byte> value)
    {
        for (var list = new DerReader(value, "x509: invalid policy mappings extension").Enter(); list.HasData;)
        {
            var pair = list.Enter();
            Mappings.Add((
                Convert.ToHexString(pair.Read(DerReader.Identifier).Span),
                Convert.ToHexString(pair.Read(DerReader.Identifier).Span)));
        }
    }

    public void ReadConstraints(ReadOnlyMemory<byte> value)
    {
        var fields = new DerReader(value, "x509: invalid policy constraints extension").Enter();
        RequireExplicit = fields.IsAt(DerReader.Context) ? fields.ReadInt64(DerReader.Context) : -1;
        InhibitMapping = fields.IsAt(DerReader.Context + 1) ? fields.ReadInt64(DerReader.Context + 1) : -1;
    }

    public void ReadInhibitAny(ReadOnlyMemory<byte> value) =>
        InhibitAny = new DerReader(value, "x509: invalid inhibit any policy extension").ReadInt64();
}
