using System.Security.Cryptography;
using Netcd.Base.GoSyntax;
using Netcd.Simulation.Planted;

namespace Netcd.Simulation.Running;

/// <summary>The command line of the simulator.</summary>
internal sealed record SimCommand
{
    public const string Usage = """
        usage: tools/simulate --seed=N | --seeds=A..B [OPTION ...]
               tools/simulate --search=TIME [--canary=NAME] [OPTION ...]
               tools/simulate --plants
               tools/simulate --find-plants[=NAME,...] [--seeds=A..B]
          --search=TIME       run new seeds on all processors for a time such as 10m or 8h
          --canary=NAME       the planted fault that a search must find; the default is AnswerBeforeSync
          --trace             print the whole trace; --trace=messages adds the messages between members
          --members=N         found every cluster with N members
          --plant=NAME        put a known fault back; --plants lists them
          --keep-going        go on after a failure, and print one line for each
          --counts            print all counts
          --jobs=N            run N processes
          --state=FILE        note finished seeds in FILE, and skip those that it has
          --crash-states=DIR  write the data directory after the last crash of each seed to DIR
        """;

    private static readonly Lazy<string> CodeHash = new(static () => Convert.ToHexStringLower(SHA256.HashData(
        [.. Directory.GetFiles(AppContext.BaseDirectory, "Netcd.*.dll").Order(StringComparer.Ordinal).SelectMany(File.ReadAllBytes)]))[..16]);

    public ulong First { get; init; }

    public ulong Last { get; init; }

    public RunRequest Request { get; init; } = new();

    public Plant Plant { get; init; }

    /// <summary>The faults to plant in turn, each until a seed fails.</summary>
    public IReadOnlyList<Plant> Sought { get; init; } = [];

    /// <summary>How long a <see cref="FaultSearch"/> lasts; null for other commands.</summary>
    public TimeSpan? SearchTime { get; init; }

    public Plant Canary { get; init; } = Plant.AnswerBeforeSync;

    public bool NeedsPlants => Plant != Plant.None || Sought.Count > 0 || SearchTime is not null;

    public bool KeepsGoing { get; init; }

    public bool ShowsCounts { get; init; }

    /// <summary>Whether this is a <see cref="CampaignWorker"/>.</summary>
    public bool IsWorker { get; init; }

    public int Jobs { get; init; } = 1;

    public string? StateFile { get; init; }

    /// <summary>The options that decide what a seed does.</summary>
    public IReadOnlyList<string> RunOptions =>
    [
        .. Request.Members is { } members ? [$"--members={members}"] : Array.Empty<string>(),
        .. Plant != Plant.None ? [$"--plant={Plant}"] : Array.Empty<string>(),
    ];

    /// <summary>Names the code and the options. Only with the same ones is a seed the same run.</summary>
    public string Origin => string.Join(' ', [CodeHash.Value, .. RunOptions]);

    /// <exception cref="FormatException">An argument is wrong.</exception>
    public static SimCommand Parse(string[] arguments)
    {
        // A search begins far from the fixed seeds, and from any other search.
        var defaults = arguments.Any(static argument => argument.StartsWith("--search=", StringComparison.Ordinal))
            ? new SimCommand { First = (ulong)Random.Shared.NextInt64(1L << 32, 1L << 48), Jobs = Environment.ProcessorCount }
            : new SimCommand { First = 1 };
        var command = arguments.Aggregate(defaults with { Last = long.MaxValue }, With);
        if (command.SearchTime is not null
            && command is not { Sought.Count: 0, StateFile: null, Request: { IsRecording: false, CrashStatesFolder: null } })
        {
            throw new FormatException("--search does not go with --find-plants, --state, --trace or --crash-states");
        }

        if (command.SearchTime is null && arguments.Any(static argument => argument.StartsWith("--canary=", StringComparison.Ordinal)))
        {
            throw new FormatException("--canary needs --search");
        }

        if (command is { Sought.Count: 0, IsWorker: false, SearchTime: null } && !arguments.Any(static argument => argument.StartsWith("--seed", StringComparison.Ordinal)))
        {
            throw new FormatException("no seed");
        }

        return command.First <= command.Last ? command : throw new FormatException("the first seed is after the last");
    }

    /// <summary>Returns the command that runs one seed again, with its trace.</summary>
    public string Repeating(ulong seed) => string.Join(' ', ["tools/simulate", $"--seed={seed}", .. RunOptions, "--trace"]);

    private static SimCommand With(SimCommand command, string argument) => argument.Split('=', 2) switch
    {
        ["--seed", var seed] => command with { First = Number(seed), Last = Number(seed) },
        ["--seeds", var range] when range.Split("..") is [var first, var last] => command with { First = Number(first), Last = Number(last) },
        ["--trace"] => command with { Request = command.Request with { IsRecording = true } },
        ["--trace", "messages"] => command with { Request = command.Request with { IsRecording = true, ShowsMessages = true } },
        ["--members", var count] => command with { Request = command.Request with { Members = (int)Number(count, 1, 7) } },
        ["--crash-states", { Length: > 0 } folder] => command with { Request = command.Request with { CrashStatesFolder = folder } },
        ["--plant", var name] => command with { Plant = PlantCalled(name) },
        ["--search", var time] => command with { SearchTime = Time(time) },
        ["--canary", var name] => command with { Canary = PlantCalled(name) },
        ["--find-plants"] => command with { Sought = Enum.GetValues<Plant>()[1..] },
        ["--find-plants", var names] => command with { Sought = [.. names.Split(',').Select(PlantCalled)] },
        ["--keep-going"] => command with { KeepsGoing = true },
        ["--counts"] => command with { ShowsCounts = true },
        ["--worker"] => command with { IsWorker = true },
        ["--jobs", var count] => command with { Jobs = (int)Number(count, 1, 4096) },
        ["--state", { Length: > 0 } file] => command with { StateFile = file },
        _ => throw new FormatException($"unknown argument '{argument}'"),
    };

    private static ulong Number(string text, ulong least = 0, ulong most = long.MaxValue) =>
        ulong.TryParse(text, out var number) && number >= least && number <= most
            ? number
            : throw new FormatException($"'{text}' is not a number from {least} to {most}");

    private static TimeSpan Time(string text) => GoDuration.TryParse(text, out var time) && time > TimeSpan.Zero
        ? time
        : throw new FormatException($"'{text}' is not a time such as 90s, 10m or 8h");

    private static Plant PlantCalled(string name) =>
        Enum.GetValues<Plant>().FirstOrDefault(plant => name.Equals($"{plant}", StringComparison.OrdinalIgnoreCase)) is not Plant.None and var found
            ? found
            : throw new FormatException($"there is no planted fault '{name}'");
}
