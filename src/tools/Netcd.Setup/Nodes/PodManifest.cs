namespace Netcd.Setup.Nodes;

/// <summary>Reads how the manifest of a static pod starts a program.</summary>
internal static class PodManifest
{
    /// <summary>Returns null if the file is missing, or if no container runs the program.</summary>
    public static ProgramStart? Read(NodeFiles files, string path, string program)
    {
        var pod = YamlPart.Read(path, files.ReadText(path) ?? "")["spec"];
        return pod["containers"].Items.Select(one => StartOf(one, program) is { } start
                ? start with
                {
                    WorkingDirectory = one["workingDir"].Text,
                    Mounts = [.. MountsOf(one, pod["volumes"])],
                }
                : null)
            .FirstOrDefault(static start => start is not null);
    }

    private static ProgramStart? StartOf(YamlPart container, string program)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        string Expand(YamlPart word) => variables.Aggregate(
            word.Text, static (text, one) => text.Replace($"$({one.Key})", one.Value, StringComparison.Ordinal));
        foreach (var variable in container["env"].Items.Where(static one => one["value"].Node is not null))
        {
            variables[variable["name"].Text] = Expand(variable["value"]);
        }

        // Without a command, the image decides what runs.
        List<string> words = [.. container["command"].Items.Concat(container["args"].Items).Select(Expand)];
        var isNamed = container["name"].Text == program && !container["command"].Items.Any();
        return ProgramStart.Of(program, words, variables) ?? (isNamed ? new ProgramStart(words, variables) : null);
    }

    private static IEnumerable<(string, string)> MountsOf(YamlPart container, YamlPart volumes) =>
        from mount in container["volumeMounts"].Items
        from volume in volumes.Items
        where volume["name"].Text == mount["name"].Text && volume["hostPath"]["path"].Text.Length > 0
        select (mount["mountPath"].Text, $"{volume["hostPath"]["path"].Text}/{mount["subPath"].Text}");
}
