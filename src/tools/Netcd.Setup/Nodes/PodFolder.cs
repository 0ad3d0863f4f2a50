namespace Netcd.Setup.Nodes;

/// <summary>The kubelet's folder of static pods, and the folder above it, in which stopped ones wait.</summary>
public static class PodFolder
{
    public const string Manifests = $"{Parent}/manifests";
    public const string Parent = "/etc/kubernetes";

    // No copy of an operator has this ending.
    private const string Stopped = ".stopped";

    // Of kubeadm, and of Kubespray.
    private static readonly string[] KubeletFiles = ["/var/lib/kubelet/config.yaml", $"{Parent}/kubelet-config.yaml"];

    internal static string StoppedPathOf(string manifest) => $"{Parent}/{Path.GetFileName(manifest)}{Stopped}";

    internal static string RunningPathOf(string path) =>
        IsStopped(path) ? $"{Manifests}/{Path.GetFileName(path)[..^Stopped.Length]}" : path;

    /// <summary>Returns where a stop or a start moves the file; null if it is in neither place.</summary>
    internal static string? OtherPathOf(string path) =>
        IsStopped(path) ? RunningPathOf(path) : Path.GetDirectoryName(path) == Manifests ? StoppedPathOf(path) : null;

    /// <summary>Returns the files that the kubelet reads. Kubeadm's name for the program's pod comes first.</summary>
    internal static IEnumerable<string> Running(NodeFiles files, string program) => files.List(Manifests)
        .Where(static path => Path.GetFileName(path) is [not '.', ..])
        .OrderBy(path => path != $"{Manifests}/{program}.yaml");

    /// <summary>Returns the manifests of stopped pods. One whose place has been filled again is outdated.</summary>
    internal static IEnumerable<string> Waiting(NodeFiles files) =>
        files.List(Parent).Where(path => IsStopped(path) && !files.Exists(RunningPathOf(path)));

    /// <summary>Returns why moving the manifest may not stop and start its pod; empty if it does.</summary>
    internal static string DoubtOf(NodeFiles files, string path)
    {
        var folder = KubeletFiles.Select(one => YamlPart.Read(one, files.ReadText(one) ?? "")["staticPodPath"].Text)
            .FirstOrDefault(static one => one.Length > 0, Manifests).TrimEnd('/');
        return folder != Manifests ? $"the kubelet reads its pods from {folder}"
            : Running(files, "").Concat(Waiting(files)).Contains(path) ? ""
            : $"the kubelet does not read {path}";
    }

    private static bool IsStopped(string path) =>
        Path.GetDirectoryName(path) == Parent && path.EndsWith(Stopped, StringComparison.Ordinal);
}
