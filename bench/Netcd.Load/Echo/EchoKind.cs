namespace Netcd.Load.Echo;

/// <summary>One row of the lower bounds: what a client and the bare server exchange.</summary>
internal sealed record EchoKind(string Name, int RequestBytes, int AnswerBytes, int Total)
{
    public bool HasTls { get; init; }

    /// <summary>Whether the server writes each request to a file and syncs it before it answers.</summary>
    public bool Syncs { get; init; }

    /// <summary>Whether each request has a connection of its own.</summary>
    public bool Reconnects { get; init; }

    /// <summary>Requests per second; 0 for no pauses. After a pause, a request finds colder caches.</summary>
    public int Rate { get; init; }

    /// <summary>The rows, with the sizes and rates of the rows of the comparison that they bound.</summary>
    public static EchoKind[] All()
    {
        EchoKind[] both =
        [
            new("300 B", 300, 300, 5000),
            new("300 B, write and fdatasync", 300, 300, 5000) { Syncs = true },
            new("10 ranges in one packet", 450, 3500, 5000),
            new("10,000 keys or events of 1 KB", 50, 10_800_000, 100),
        ];
        return
        [
            .. both,
            .. both.Select(kind => kind with { Name = $"TLS: {kind.Name}", HasTls = true }),
            new("TLS: 450 pings a second", 30, 30, 900) { HasTls = true, Rate = 450 },
            new("TLS: 450 reads of 2 KB a second", 100, 2000, 900) { HasTls = true, Rate = 450 },
            new("TLS: 450 writes of 2 KB a second", 2000, 4000, 900) { HasTls = true, Rate = 450, Syncs = true },
            new("TLS: handshake", 30, 30, 200) { HasTls = true, Reconnects = true },
        ];
    }
}
