namespace Netcd.Doctor.Observed;

/// <summary>The public facts of a certificate.</summary>
public sealed record SeenCertificate(string Subject, string Serial, DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    public string Issuer { get; set; } = "";

    /// <summary>The ID of the issuer's key; empty if the certificate does not tell it.</summary>
    public string IssuerKey { get; set; } = "";

    /// <summary>Whether it is a CA, or an intermediate that is sent with a certificate.</summary>
    public bool IsAuthority { get; set; }

    public bool IsForServers { get; set; } = true;

    public bool IsForClients { get; set; } = true;

    /// <summary>Why it is not valid for the host at which it was seen; null if it is.</summary>
    public string? WrongHost { get; set; }
}
