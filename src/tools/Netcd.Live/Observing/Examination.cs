using Netcd.Client;

namespace Netcd.Live.Observing;

/// <summary>What all parts of one examination share.</summary>
internal sealed record Examination(EtcdClientOptions Client, ObserverOptions Options, ExaminationClock Clock)
{
    public bool UsesTls(string endpoint) => endpoint.Split("://") is [var scheme, _, ..] && scheme != "unix"
        ? scheme.EndsWith("s", StringComparison.OrdinalIgnoreCase)
        : Client.Tls is not null;

    /// <summary>A member may advertise a URL without TLS. A user who chose TLS wants no password sent there.</summary>
    public Examination ForAdvertised(string endpoint) => !UsesTls(endpoint) && Client.Endpoints.All(UsesTls)
        ? WithoutPassword()
        : this;

    public Examination WithoutPassword() =>
        this with { Client = Client with { Username = null, Password = null, Token = null } };
}
