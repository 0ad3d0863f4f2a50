namespace Netcd.Aspire.Client;

/// <summary>
/// Settings of a client. They are read from the section <c>Aspire:Netcd:Client</c>, and then from its subsection with
/// the connection's name.
/// </summary>
public sealed class EtcdClientSettings
{
    /// <summary>The connection string. One in the section <c>ConnectionStrings</c> takes precedence.</summary>
    public string? ConnectionString { get; set; }

    /// <summary>Whether to leave out the health check.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Whether to leave the client's spans out of OpenTelemetry.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>Whether to leave the client's metrics out of OpenTelemetry.</summary>
    public bool DisableMetrics { get; set; }
}
