using Netcd.Client;

namespace Netcd.Live.Observing;

/// <summary>What all parts of one examination share.</summary>
internal sealed record Examination(EtcdClientOptions Client, ObserverOptions Options, ExaminationClock Clock)
{
    public bool UsesTls(string endpoint) => endpoint.Split("://") is [var scheme, _, ..] && scheme != "unix"
        ? scheme.EndsWith("s", StringComparison.OrdinalIgnoreCase)
        : Client.Tls is not null;
}
