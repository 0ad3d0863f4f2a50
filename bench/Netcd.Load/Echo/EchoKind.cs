namespace Netcd.Load.Echo;

/// <summary>What a client and the bare server exchange in place of a row of the comparison.</summary>
/// <param name="Calls">The calls, which are made in turn. The steps of one call follow each other at once.</param>
internal sealed record EchoKind(params EchoStep[][] Calls)
{
    public static EchoKind OnePut => Of(new(300, 75, EchoWork.Sync));

    public static EchoKind ManyPuts => Of(new(3000, 750, EchoWork.Sync)) with { Connections = 100, Requests = 10 };

    public static EchoKind ManyRanges => Of(new(450, 3500)) with { Connections = 100, Requests = 10 };

    public static EchoKind List =>
        Of(new(50, ScatteredRecords.AnswerBytes, EchoWork.Gather)) with { Connections = 5 };

    public static EchoKind Events =>
        Of(new(1100, ScatteredRecords.AnswerBytes, EchoWork.Sync)) with { Rate = 10, Requests = 10_000 };

    public static EchoKind Handshake => Of(new(30, 30)) with { Reconnects = true };

    /// <summary>Two of three calls write, and cause an event. Go's client sends a ping after each answer.</summary>
    public static EchoKind Kubernetes
    {
        get
        {
            EchoStep write = new(2000, 4000, EchoWork.Sync), read = new(100, 2000), ping = new(30, 17);
            return new([write, ping], [write, ping], [read, ping]) { Rate = 450 };
        }
    }

    /// <summary>The number of the row's requests or events that one call stands for.</summary>
    public int Requests { get; init; } = 1;

    /// <summary>Number of connections. Each has one call at a time.</summary>
    public int Connections { get; init; } = 1;

    /// <summary>Whether each call has a connection of its own.</summary>
    public bool Reconnects { get; init; }

    /// <summary>Calls per second; 0 for no pauses. After a pause, a request finds colder caches.</summary>
    public int Rate { get; init; }

    private static EchoKind Of(EchoStep step) => new([step]);
}
