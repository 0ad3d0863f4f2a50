namespace Netcd.Setup.Nodes;

/// <summary>Reads how the manifest of a static pod starts a program.</summary>
/// <param name="Name">The pod's namespace and name, joined as in the folder of its logs; empty if it is no pod.</param>
/// <param name="Start">How its container starts the program.</param>
internal sealed record PodManifest(string Name, ProgramStart Start)
{
    /// <summary>Returns null if the file is missing, or if no container runs the program.</summary>
    public static PodManifest? Read(NodeFiles files, string path, string program) =>
        Parse(path, files.ReadText(path) ?? "", program);

    public static PodManifest? Parse(string path, string text, string program)
    {
        var file = YamlPart.Read(path, text);
        var (name, space) = (file["metadata"]["name"].Text, file["metadata"]["namespace"].Text);
        var isPod = file["apiVersion"].Text == "v1" && file["kind"].Text == "Pod" && name.Length > 0;
        return StartIn(file["spec"], program) is { } start
            ? new PodManifest(isPod ? $"{(space is "" ? "default" : space)}_{name}" : "", start)
            : null;
    }

    private static ProgramStart? StartIn(YamlPart pod, string program)
    {
        return pod["containers"].Items.Select(one => StartOf(one, program) is { } start
                ? start with
                {
                    WorkingDirectory = one["workingDir"].Text,
                    Mounts = [.. MountsOf(one, pod["volumes"])],
                    Doubt = pod["hostNetwork"].Text == "true" ? "" : "its pod has a network of its own",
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
        where volume["name"].Text == mount["name"].Text
        let path = volume["hostPath"]["path"].Text
        select (mount["mountPath"].Text, path is "" ? "" : $"{path}/{mount["subPath"].Text}");
}
