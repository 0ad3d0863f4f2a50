namespace Netcd.Client;

/// <summary>A DNS SRV record.</summary>
/// <param name="Host">Host name without its final dot.</param>
/// <param name="Port">Port on the host.</param>
/// <param name="Priority">Records with a lower priority are used first.</param>
/// <param name="Weight">Share of the load among records with the same priority.</param>
/// <example>
/// <code>
/// var endpoints = records.Select(record => $"https://{record.Host}:{record.Port}");
/// </code>
/// </example>
public sealed record ServiceRecord(string Host, int Port, int Priority = 0, int Weight = 0);
