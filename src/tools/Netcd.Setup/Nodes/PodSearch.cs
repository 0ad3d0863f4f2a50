namespace Netcd.Setup.Nodes;

/// <summary>Finds the members that are static pods.</summary>
internal sealed class PodSearch(NodeFiles files)
{
    private const string Etcd = "etcd";

    /// <summary>Returns the running pods, then the stopped ones.</summary>
    public IEnumerable<NodeMember> All()
    {
        var running = Running();
        return running.Concat(PodFolder.Waiting(files).Select(TryRead).OfType<NodeMember>()
            .Where(stopped => !running.Exists(one => one.Pod == stopped.Pod))).Select(one => Checked(one, running));
    }

    /// <summary>Returns null unless a container of the file runs etcd.</summary>
    /// <exception cref="NodeException">The file cannot be read.</exception>
    public NodeMember? Read(string path) => Parse(path) is { } member ? Checked(member, Running()) : null;

    private static bool IsOnMachine(NodeMember member, string path) =>
        path is "" || member.Settings.Start.Mounts.Count == 0 || member.Settings.Start.Outside(path) is { Length: > 0 };

    private List<NodeMember> Running() => [.. PodFolder.Running(files, Etcd).Select(TryRead).OfType<NodeMember>()];

    private NodeMember? Parse(string path) => PodManifest.Read(files, path, Etcd) is var (name, start)
        ? new NodeMember(NodeLayout.Kubeadm, path, MemberFlags.Read(start, files)) { Pod = name }
        : null;

    // The kubelet skips what is no pod. A fault in kubeadm's own file is worth telling.
    private NodeMember? TryRead(string path)
    {
        try
        {
            return Parse(path) is { Pod.Length: > 0 } member ? member : null;
        }
        catch (NodeException problem) when (PodFolder.RunningPathOf(path) != $"{PodFolder.Manifests}/{Etcd}.yaml"
            && !(problem.IsDenied && Path.GetFileName(path).Contains(Etcd, StringComparison.Ordinal)))
        {
            return null;
        }
    }

    private NodeMember Checked(NodeMember member, List<NodeMember> running)
    {
        var copies = running.FindAll(one =>
            one.Source != member.Source && (one.Pod == member.Pod || one.DataDirectory == member.DataDirectory));
        string[] doubts =
        [
            member.Pod is "" ? $"{member.Source} is no manifest of a pod" : "",
            FolderDoubt(member.Source),
            member.Settings.Start.Doubt,
            IsOnMachine(member, member.DataFlag) && IsOnMachine(member, member.Settings["wal-dir"])
                ? ""
                : "its data is not on a hostPath volume",
            .. copies.Where(one => one.DataDirectory != member.DataDirectory)
                .Select(static one => $"{one.Source} has the same pod, with another data directory"),
        ];
        return member with
        {
            Copies = [.. copies.Select(static one => one.Source)],
            Doubt = doubts.FirstOrDefault(static one => one.Length > 0, ""),
        };
    }

    private string FolderDoubt(string path)
    {
        try
        {
            return PodFolder.DoubtOf(files, path);
        }
        catch (NodeException problem)
        {
            return problem.Message;
        }
    }
}
