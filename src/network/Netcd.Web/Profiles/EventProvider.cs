namespace Netcd.Web.Profiles;

/// <summary>A source of runtime events, and which of its events to record.</summary>
internal sealed record EventProvider(string Name, ulong Keywords, int Level)
{
    private const string Runtime = "Microsoft-Windows-DotNETRuntime";
    private const int Informational = 4;

    /// <summary>The stacks of all threads every millisecond, with the data needed to name the methods.</summary>
    public static readonly IReadOnlyList<EventProvider> Samples =
    [
        new("Microsoft-DotNETCore-SampleProfiler", 0, Informational),
        new(Runtime, 0x14C14FCCBD, Informational),
    ];

    /// <summary>
    /// Garbage collections, threads, contention and exceptions: keywords 0x1, 0x10000, 0x4000 and 0x8000.
    /// </summary>
    public static readonly IReadOnlyList<EventProvider> Events = [new(Runtime, 0x1C001, Informational)];

    /// <summary>Waiting for locks.</summary>
    public static readonly IReadOnlyList<EventProvider> Contention = [new(Runtime, 0x4000, Informational)];

    /// <summary>The types of allocated objects, sampled about every 100 KiB.</summary>
    public static readonly IReadOnlyList<EventProvider> Allocations = [new(Runtime, 0x1, 5)];
}
