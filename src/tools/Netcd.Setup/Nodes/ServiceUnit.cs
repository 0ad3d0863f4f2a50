namespace Netcd.Setup.Nodes;

/// <summary>Reads how a systemd unit starts a program, with its drop-in files and its files of variables.</summary>
internal static class ServiceUnit
{
    // In systemd's order of precedence.
    private static readonly string[] Folders =
    [
        "/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system",
        "/lib/systemd/system",
    ];

    // These run the program with the machine's own files.
    private static readonly string[] Wrappers = ["exec", "env", "nice", "ionice", "chrt", "taskset", "numactl"];

    private static readonly string[] OwnFiles =
        ["RootDirectory", "RootImage", "BindPaths", "TemporaryFileSystem", "NetworkNamespacePath"];

    /// <summary>Returns null if the unit of that name is missing or masked.</summary>
    public static (string Path, ProgramStart Start)? Read(NodeFiles files, string program)
    {
        if (Folders.Select(folder => $"{folder}/{program}.service").FirstOrDefault(files.CanRead) is not { } unit)
        {
            return null;
        }

        var dropIns = Folders.SelectMany(folder => files.List($"{folder}/{program}.service.d"))
            .Where(static path => path.EndsWith(".conf", StringComparison.Ordinal))
            .DistinctBy(Path.GetFileName).OrderBy(Path.GetFileName, StringComparer.Ordinal);
        var lines = dropIns.Prepend(unit).SelectMany(path => Assignments(files.ReadText(path) ?? ""))
            .Select(one => (one.Key, Value: WithSpecifiers(one.Value, program, files.HostName))).ToList();

        // An empty value forgets the earlier ones.
        List<string> All(string key) =>
        [
            .. lines.Where(one => one.Key == key).Select(static one => one.Value).Reverse()
                .TakeWhile(static value => value.Length > 0).Reverse(),
        ];
        if (files.ReadText(unit) is "" || All("ExecStart") is not [.., var command])
        {
            return null;
        }

        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in All("Environment").SelectMany(static one => CommandWords.Split(one, null))
            .Select(static one => one.Split('=', 2)).Where(static one => one.Length == 2)
            .Select(static one => KeyValuePair.Create(one[0], one[1]))
            .Concat(All("EnvironmentFile").SelectMany(path => Variables(files.ReadText(path.TrimStart('-')) ?? ""))))
        {
            variables[name] = value;
        }

        // A script of another name passes the variables on.
        var words = CommandWords.Split(command.TrimStart('-', '+', '!', ':'), variables);
        var start = ProgramStart.Of(program, words, variables) ?? new ProgramStart([], variables);
        var folder = All("WorkingDirectory").LastOrDefault("/").TrimStart('-');
        return (unit, start with
        {
            WorkingDirectory = folder,
            Line = words,
            Doubt = OwnFiles.FirstOrDefault(key => All(key).Count > 0) is { } setting ? $"its unit has {setting}"
                : !IsDirect(start.Launch, files) ? $"its unit starts {program} through a script or another program"
                : "",
            User = All("User").LastOrDefault(""),
            UnitFiles = [unit, .. dropIns, .. All("EnvironmentFile").Select(static path => path.TrimStart('-'))],
        });
    }

    /// <summary>Reads a file of <c>EnvironmentFile=</c>.</summary>
    public static Dictionary<string, string> Variables(string text)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in Assignments(text, joint: ""))
        {
            variables[name] = value is ['"' or '\'', ..] ? string.Concat(CommandWords.Split(value, null)) : value;
        }

        return variables;
    }

    // Kubespray's /usr/local/bin/etcd can be a script that runs Docker.
    private static bool IsDirect(IReadOnlyList<string> launch, NodeFiles files) =>
        launch is [.., var program] && !files.IsScript(program) && launch.SkipLast(1).All(static word =>
            word is ['-' or (>= '0' and <= '9'), ..] || word.Contains('=')
            || Wrappers.Contains(Path.GetFileName(word)));

    // A backslash at the end of a line joins it with the next one.
    private static IEnumerable<KeyValuePair<string, string>> Assignments(string text, string joint = " ") => string
        .Join('\n', text.Split('\n', StringSplitOptions.TrimEntries).Where(static line => line is not ['#' or ';', ..]))
        .Replace("\\\n", joint, StringComparison.Ordinal).Split('\n')
        .Select(static line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        .Where(static parts => parts.Length == 2).Select(static parts => KeyValuePair.Create(parts[0], parts[1]));

    private static string WithSpecifiers(string value, string name, string host)
    {
        (string Letter, string Text)[] known =
        [
            ("%H", host), ("%l", host.Split('.')[0]), ("%p", name), ("%N", name), ("%n", $"{name}.service"),
            ("%S", "/var/lib"), ("%E", "/etc"),
        ];
        return string.Join('%', value.Split("%%").Select(part => known.Aggregate(
            part, static (text, one) => text.Replace(one.Letter, one.Text, StringComparison.Ordinal))));
    }
}
