using Netcd.Base;
using Netcd.Setup.Folders;

namespace Netcd.Setup.Nodes;

/// <summary>Finds this machine's member in the files that its installer has written.</summary>
public sealed class NodeSearch(NodeFiles files)
{
    public const string KubesprayFile = "/etc/etcd.env";

    private const string Etcd = "etcd";
    private const string RancherFile = "/server/db/etcd/config";
    private const string EventsFile = "/etc/etcd-events.env";
    private const string Unknown = "nothing tells what starts it";

    // Kubeadm with its manifest out of sight, RKE1, k0s and MicroK8s.
    private static readonly string[] OtherInstallers =
    [
        "/etc/kubernetes/pki/etcd/server.crt", "/etc/kubernetes/ssl/kube-ca.pem", "/var/lib/k0s",
        "/var/snap/microk8s",
    ];

    /// <summary>Returns null if the machine has no member.</summary>
    /// <exception cref="NodeException">A file cannot be read, or the machine has several members.</exception>
    public NodeMember? Find()
    {
        if (MemberProcesses.OfContainer(files) is { } first)
        {
            return InContainer(first);
        }

        // A package brings a unit along, also to a node whose member is a pod. So Kubernetes comes first.
        return One([.. OfKubernetes()])
            ?? (FromUnit() is { } unit && !IsOfPackage(unit) ? unit : null)
            ?? One([.. files.List("/etc/etcd").Select(static folder => $"{folder}/{FolderNames.Configuration}")
                .Where(files.CanRead).Select(FromConfiguration)])
            ?? FromManifest("/etc/kubernetes/etcd.yaml")
            ?? One([.. RunInPlace()]);
    }

    /// <summary>Returns every member that an installer has set up, also of a second cluster.</summary>
    /// <exception cref="NodeException">A file cannot be read.</exception>
    public IReadOnlyList<NodeMember> FindAll() => MemberProcesses.OfContainer(files) is { } first
        ? [InContainer(first)]
        :
        [
            .. OfKubernetes().Concat(FromVariables(EventsFile)).Append(FromUnit()).OfType<NodeMember>()
                .Where(one => !IsOfPackage(one) || files.HasData(one.DataDirectory))
                .DistinctBy(static one => one.DataDirectory),
        ];

    /// <summary>Returns the members that a command without a name for its member could mean.</summary>
    /// <exception cref="NodeException">A file cannot be read.</exception>
    public IReadOnlyList<NodeMember> FindLikely() =>
        WithoutLeftovers(FindAll()) is var found && found is [var only] && IsOfPackage(only) ? [] : found;

    /// <summary>Like <see cref="Find"/>, for a command that only fits its advice: null for any fault.</summary>
    public NodeMember? TryFind()
    {
        try
        {
            return Find();
        }
        catch (NodeException)
        {
            return null;
        }
    }

    /// <summary>Reads a manifest, a configuration file, or a file of variables.</summary>
    /// <exception cref="NodeException">It is none of these, or cannot be read.</exception>
    public NodeMember Read(string path)
    {
        // A stop moves the manifest, and the same command must work afterwards.
        path = !files.Exists(path) && PodFolder.OtherPathOf(path) is { } moved && files.Exists(moved) ? moved : path;
        if (Installed(path) is { } installed)
        {
            return installed;
        }

        var text = files.ReadText(path) ?? throw new NodeException($"{path} is not a file");
        var hasVariables = ServiceUnit.Variables(text).Keys
            .Any(static name => name.StartsWith("ETCD_", StringComparison.Ordinal));
        return (hasVariables ? FromVariables(path).First() : FromManifest(path))
            ?? (YamlPart.Read(path, text).Members.Any(static one => one.Key is "data-dir" or "listen-client-urls")
                ? FromConfiguration(path)
                : throw new NodeException($"{path} is not a manifest, configuration or environment file of etcd"));
    }

    private static ProgramStart WithFile(string path) =>
        new([$"--config-file={path}"], new Dictionary<string, string>(StringComparer.Ordinal));

    // Beside an installer that runs its own member, this is only the unit that a package has brought along.
    private bool IsOfPackage(NodeMember member) =>
        member.Layout == NodeLayout.Systemd && member.Settings["cert-file"].Length == 0
        && OtherInstallers.Any(files.Exists);

    // Returns the member of a unit that this file belongs to. A fault in other files must not keep anybody from it.
    private NodeMember? Installed(string path)
    {
        try
        {
            return path is KubesprayFile ? null : Rancher("k3s").Concat(Rancher("rke2")).Append(FromUnit())
                .FirstOrDefault(one => one is not null
                    && (one.Settings.ConfigurationFile == path || one.Settings.UnitFiles.Contains(path)));
        }
        catch (NodeException)
        {
            return null;
        }
    }

    // Settings without data are left over from an earlier installation, if a member with data listens in their place.
    // Otherwise they are of a second cluster's member that has lost its data. A package's unit displaces nobody.
    private List<NodeMember> WithoutLeftovers(IEnumerable<NodeMember> found)
    {
        static bool Displaces(NodeMember used, NodeMember idle) => used.Layout != NodeLayout.Systemd
            && (idle.SharesPeerPortWith(used) || (idle.Layout == NodeLayout.Systemd
                && idle.PeerListeners.Any(one => used.PeerListeners.Any(other => one.Port == other.Port))));
        var all = found.DistinctBy(static one => one.DataDirectory).ToList();
        var used = all.Count > 1 ? all.FindAll(one => files.HasData(one.DataDirectory)) : [];
        return all.FindAll(one => used.Contains(one) || !used.Exists(other => Displaces(other, one)));
    }

    private NodeMember? One(IReadOnlyList<NodeMember> found)
    {
        return WithoutLeftovers(found) switch
        {
            [] => null,
            [var only] => only,
            var several => throw new NodeException(
                "this machine has several members. Choose one with "
                + string.Join(" or ", several.Select(static one => $"--node={ShellText.Quote(one.Source)}"))),
        };
    }

    private IEnumerable<NodeMember> OfKubernetes() =>
    [
        .. new PodSearch(files).All().Select(OfPod), .. FromVariables(KubesprayFile), .. Rancher("k3s"),
        .. Rancher("rke2"),
    ];

    private NodeMember? FromManifest(string path) => new PodSearch(files).Read(path) is { } pod ? OfPod(pod) : null;

    private NodeMember OfPod(NodeMember pod) =>
        pod.Settings.ConfigurationFile.EndsWith(RancherFile, StringComparison.Ordinal)
            ? FromConfiguration(pod.Settings.ConfigurationFile)
            : pod with { EncryptionFile = EncryptionFile() };

    private IEnumerable<NodeMember> FromVariables(string path)
    {
        if (files.ReadText(path) is not { } text)
        {
            yield break;
        }

        var own = new ProgramStart([], ServiceUnit.Variables(text));
        var member = new NodeMember(NodeLayout.Other, path, MemberFlags.Read(own, files))
        {
            EncryptionFile = EncryptionFile(),
            Doubt = Unknown,
        };
        yield return path == KubesprayFile ? OfKubespray(member with { Layout = NodeLayout.Kubespray }) : member;
    }

    private NodeMember OfKubespray(NodeMember member)
    {
        try
        {
            return ServiceUnit.Read(files, Etcd) is var (_, start) && start.UnitFiles.Contains(member.Source)
                && MemberFlags.Read(start, files) is var settings
                && (member with { Settings = settings }).DataDirectory == member.DataDirectory
                    ? member with { Settings = settings, Doubt = start.Doubt }
                    : member with { Doubt = $"etcd.service does not run it with {member.Source}" };
        }
        catch (NodeException problem)
        {
            return member with { Doubt = problem.Message };
        }
    }

    private IEnumerable<NodeMember> Rancher(string name)
    {
        var (folder, doubt, joins) = RancherServer.Read(files, name);
        var layout = name == "k3s" ? NodeLayout.K3s : NodeLayout.Rke2;
        return files.CanRead(folder + RancherFile)
            ? [FromConfiguration(folder + RancherFile) with { Layout = layout, Doubt = doubt, HasServer = joins }]
            : [];
    }

    private NodeMember? FromUnit()
    {
        if (ServiceUnit.Read(files, Etcd) is not var (path, start))
        {
            return null;
        }

        var settings = MemberFlags.Read(start, files);
        var layout = IsOfInit(settings.ConfigurationFile) ? NodeLayout.Init : NodeLayout.Systemd;
        return new NodeMember(layout, path, settings) { EncryptionFile = EncryptionFile(), Doubt = start.Doubt };
    }

    private NodeMember FromConfiguration(string path)
    {
        var settings = MemberFlags.Read(WithFile(path), files);
        if (!path.EndsWith(RancherFile, StringComparison.Ordinal))
        {
            return new(NodeLayout.Other, path, settings) { EncryptionFile = EncryptionFile(), Doubt = Unknown };
        }

        var folder = path[..^RancherFile.Length];
        var isRke2 = folder.Contains("rke2", StringComparison.Ordinal);
        var encryption = $"{folder}/server/cred/encryption-config.json";
        return new NodeMember(isRke2 ? NodeLayout.Rke2 : NodeLayout.K3s, path, settings)
        {
            EncryptionFile = Optional(() => files.CanRead(encryption) ? encryption : null),
            Doubt = Unknown,
        };
    }

    private NodeMember InContainer(ProgramStart start)
    {
        var settings = MemberFlags.Read(start, files);
        var isOfKubeadm = settings.PathOf("cert-file").StartsWith("/etc/kubernetes/", StringComparison.Ordinal);
        var member = settings.ConfigurationFile is { Length: > 0 } path
            ? FromConfiguration(path)
            : new NodeMember(isOfKubeadm ? NodeLayout.Kubeadm : NodeLayout.Other, "/proc/1/cmdline", settings);
        return member with { IsInContainer = true, Doubt = member.Layout == NodeLayout.Other ? Unknown : "" };
    }

    // The members of a trial cluster run in its folder, and any of them leads to the others.
    private IEnumerable<NodeMember> RunInPlace() => MemberProcesses.OfUser(files)
        .Select(static start => start.Locate(start.Flags().GetValueOrDefault("config-file", "")))
        .Where(IsOfInit).Order(StringComparer.Ordinal)
        .DistinctBy(static path => Path.GetDirectoryName(Path.GetDirectoryName(path))).Select(FromConfiguration);

    private bool IsOfInit(string configuration) => Path.GetFileName(configuration) == FolderNames.Configuration
        && files.CanRead($"{Path.GetDirectoryName(configuration)}/{FolderNames.Unit}");

    private string EncryptionFile() => Optional(() =>
    {
        const string Server = "kube-apiserver";
        var start = PodFolder.Running(files, Server)
            .Where(static path => path.Contains(Server, StringComparison.Ordinal))
            .Select(path => PodManifest.Read(files, path, Server)?.Start)
            .FirstOrDefault(static one => one is not null) ?? ServiceUnit.Read(files, Server)?.Start;
        return start?.Locate(start.Flags().GetValueOrDefault("encryption-provider-config", ""));
    });

    // A fault in the API server's files must not keep anybody from the member.
    private static string Optional(Func<string?> find)
    {
        try
        {
            return find() ?? "";
        }
        catch (NodeException)
        {
            return "";
        }
    }
}
