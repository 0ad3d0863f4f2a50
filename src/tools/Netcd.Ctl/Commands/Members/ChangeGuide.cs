using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Nodes;
using Netcd.Disk;
using Netcd.Doctor.Observed;
using Netcd.Live.Membership;
using Netcd.Setup;
using Netcd.Setup.Folders;

namespace Netcd.Ctl.Commands.Members;

/// <summary>Prints the progress of a change of members, and how to start a member that was added.</summary>
internal sealed class ChangeGuide(ProgramConsole console, NodeCommands? node) : IChangeGuide, IDisposable
{
    private static readonly TimeSpan AdviceAfter = TimeSpan.FromSeconds(30);

    private readonly ProgressBar _bar = new(console, TimeProvider.System, TimeSpan.Zero);
    private string _reason = "";
    private string _advice = "";
    private long _since;

    public void Say(string sentence)
    {
        _reason = "";
        console.Say(sentence);
    }

    public void Wait(string reason) => _bar.Report("Waiting", (long)Begin(reason).TotalSeconds, "s");

    public void CatchUp(string reason, string advice, ulong applied, ulong committed)
    {
        var waited = Begin(reason);
        if (waited > AdviceAfter && _advice != advice)
        {
            console.Say(_advice = advice);
        }

        _bar.Report(
            $"{(long)waited.TotalSeconds} s", long.CreateSaturating(applied), long.CreateSaturating(committed),
            "entries");
    }

    public void AskToStart(ulong cluster, ulong id, NewMember member, string initialCluster)
    {
        if (!TryPrepareFolder(member, initialCluster))
        {
            console.Instruct(
                $"Start {member.Name} now, on an empty data directory, with these settings. In a --config-file, they "
                + "are name, initial-cluster, initial-advertise-peer-urls and initial-cluster-state. Move an earlier "
                + "member's data directory and any wal-dir aside.");
            console.WriteLine($"ETCD_NAME={Quote(member.Name)}");
            console.WriteLine($"ETCD_INITIAL_CLUSTER={Quote(initialCluster)}");
            console.WriteLine($"ETCD_INITIAL_ADVERTISE_PEER_URLS={Quote(string.Join(',', member.PeerUrls))}");
            console.WriteLine("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
            var listed = new ListedMember($"{id:x}", member.Name, member.PeerUrls, [], IsLearner: true);
            console.Show(node?.ToJoin($"{cluster:x}", listed, initialCluster) ?? []);
        }

        console.WriteLine();
        console.Flush();
    }

    public string? FindOwnUrl(NewMember member)
    {
        try
        {
            using var folder = OpenFolder();
            return folder?.Match(member.Name, member.PeerUrls) is { } planned ? folder.Plan.ClientUrl(planned) : null;
        }
        catch (Exception problem) when (IsOfFolder(problem))
        {
            // The member is still looked for at the URLs that it advertises.
            return null;
        }
    }

    public void Dispose() => _bar.Dispose();

    // As member add prints it, unless a shell would expand that.
    private static string Quote(string value) =>
        value.AsSpan().ContainsAny("$`!") ? ShellText.Quote(VisibleText.Of(value)) : GoText.Quote(value);

    private static bool IsOfFolder(Exception problem) =>
        problem is SetupException or IOException or UnauthorizedAccessException;

    private ClusterFolder? OpenFolder() =>
        console.Environment.GetValueOrDefault(ClusterFolder.Variable) is { Length: > 0 } root
            ? new ClusterFolder(RealDisk.Instance, Path.GetFullPath(root), default, default)
            : null;

    // Returns how long the reason has lasted.
    private TimeSpan Begin(string reason)
    {
        if (reason != _reason)
        {
            console.Say(reason + ".");
            (_reason, _since) = (reason, TimeProvider.System.GetTimestamp());
        }

        return TimeProvider.System.GetElapsedTime(_since);
    }

    // A member of etcdutl init ignores variables, so its configuration file must list the present members.
    private bool TryPrepareFolder(NewMember member, string initialCluster)
    {
        try
        {
            using var folder = OpenFolder();
            if (folder is null)
            {
                return false;
            }

            if (folder.Match(member.Name, member.PeerUrls) is not { } planned)
            {
                console.Say($"{folder.Root} has no folder for {member}. etcdutl certs add-member makes one.");
                return false;
            }

            folder.SetInitialCluster(planned, initialCluster);
            console.Instruct(
                $"Updated initial-cluster in {member.Name}/{FolderNames.Configuration}. If an earlier member has used "
                + $"{folder.Plan.DataDirectory(planned)}, stop it and move that directory and any wal-dir aside. "
                + $"Start {member.Name} now:",
                new StartCommands(folder.Plan, folder.Root).CopyAndStart(planned));
            return true;
        }
        catch (Exception problem) when (IsOfFolder(problem))
        {
            console.WriteErrorLine($"Warning: the configuration of {member.Name} was not updated: {problem.Message}");
            return false;
        }
    }
}
