namespace Netcd.Doctor.Observed;

/// <summary>
/// An open connection of a member, or all that have closed during the sample and had the same host and names. Rates are
/// per second. The client has chosen the texts, so a printer must escape them.
/// </summary>
public sealed record SeenClient
{
    /// <summary>Without a port for closed connections.</summary>
    public required string Address { get; set; }

    /// <summary>The common name in its certificate; empty if there is none.</summary>
    public string Certificate { get; set; } = "";

    /// <summary>The user of its last token; empty if there is none.</summary>
    public string User { get; set; } = "";

    public string Agent { get; set; } = "";

    /// <summary>0 for an open connection.</summary>
    public long ClosedConnections { get; set; }

    public double AgeSeconds { get; set; }

    public double Requests { get; set; }

    public double Writes { get; set; }

    public double ReceivedBytes { get; set; }

    public double SentBytes { get; set; }

    public long Watchers { get; set; }

    public long SlowWatchers { get; set; }

    /// <summary>The number of revisions from its oldest unsent event on.</summary>
    public long Lag { get; set; }

    /// <summary>Returns the user, the certificate's name, or both; empty if it has neither.</summary>
    public string Name() => User.Length == 0 || User == Certificate ? Certificate
        : Certificate.Length == 0 ? User
        : $"{User} ({Certificate})";

    public override string ToString() => Name() is { Length: > 0 } name ? $"{name} at {Address}" : Address;
}
