namespace Netcd.Setup.Nodes;

/// <summary>How a program is started: by a pod's manifest, by a unit, or as a process shows it.</summary>
/// <param name="Arguments">The words after the program's name.</param>
/// <param name="Variables">Its environment.</param>
internal sealed record ProgramStart(IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string> Variables)
{
    public string WorkingDirectory { get; init; } = "/";

    /// <summary>The user that its unit names; empty for none.</summary>
    public string User { get; init; } = "";

    /// <summary>Its unit, with the drop-in files and the files of variables.</summary>
    public IReadOnlyList<string> UnitFiles { get; init; } = [];

    /// <summary>The words of its command line up to the program's path; empty if no word is that.</summary>
    public IReadOnlyList<string> Launch { get; init; } = [];

    /// <summary>All words of its unit's command line.</summary>
    public IReadOnlyList<string> Line { get; init; } = [];

    /// <summary>Why the settings may not tell which files the program uses; empty if they do.</summary>
    public string Doubt { get; init; } = "";

    /// <summary>Where the paths of its container are on the machine; empty for another kind of volume.</summary>
    public IReadOnlyList<(string Inside, string Outside)> Mounts { get; init; } = [];

    /// <summary>Returns null if the command line does not run the program, directly or through <c>sh -c</c>.</summary>
    public static ProgramStart? Of(
        string program, IReadOnlyList<string> words, IReadOnlyDictionary<string, string> variables)
    {
        if (words is [var shell, ['-', .., 'c'], var script, ..] && Path.GetFileName(shell) is "sh" or "bash")
        {
            words = CommandWords.Split(script, variables);
        }

        // A wrapper such as ionice may come first. An earlier command of a script may name a folder like the program.
        var places = words.Index().Where(one => Path.GetFileName(one.Item) == program && one.Item[0] != '-'
            && (one.Index + 1 == words.Count || words[one.Index + 1].StartsWith('-')));
        return places.Select(one => new ProgramStart([.. words.Skip(one.Index + 1)], variables)
        {
            Launch = [.. words.Take(one.Index + 1)],
        }).FirstOrDefault();
    }

    /// <summary>Returns the flags by name. A value follows an equals sign, or is the next word.</summary>
    public Dictionary<string, string> Flags()
    {
        var flags = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (index, word) in Arguments.Index().Where(static one => one.Item.StartsWith('-')))
        {
            var parts = word.TrimStart('-').Split('=', 2);
            flags[parts[0]] = parts.Length == 2 ? parts[1]
                : Arguments.ElementAtOrDefault(index + 1) is { } next && !next.StartsWith('-') ? next
                : "true";
        }

        return flags;
    }

    /// <summary>Returns where a path of the program is on the machine; empty for an empty path.</summary>
    public string Locate(string path)
    {
        if (path.Length == 0)
        {
            return "";
        }

        return Outside(path) is { Length: > 0 } mounted ? mounted : Inside(path);
    }

    /// <summary>Returns the absolute path, as the program sees it.</summary>
    public string Inside(string path) => Clean(path.StartsWith('/') ? path : $"{WorkingDirectory}/{path}");

    /// <summary>Returns where a mount has the path; empty if it is not the machine's, and null without one.</summary>
    public string? Outside(string path)
    {
        var whole = Inside(path);
        return Mounts.Select(static one => (Inside: Clean(one.Inside), one.Outside))
            .Where(one => $"{whole}/".StartsWith($"{one.Inside}/", StringComparison.Ordinal))
            .OrderByDescending(static one => one.Inside.Length)
            .Select(one => one.Outside is "" ? "" : Clean(one.Outside + whole[one.Inside.Length..])).FirstOrDefault();
    }

    private static string Clean(string path) =>
        "/" + string.Join('/', path.Split('/').Where(static part => part is not ("" or ".")));
}
