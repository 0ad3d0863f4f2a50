using Netcd.Base;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;

namespace Netcd.Setup;

/// <summary>The shell commands that bring a member's folder to its machine, and start the member there.</summary>
public sealed class StartCommands(ClusterPlan plan, string root)
{
    /// <summary>Whether the members read their files in the cluster's folder, so that nothing must be copied.</summary>
    public bool IsInPlace => plan.ConfigRoot == root && plan.Members.All(static one => one.Host.IsLoopback);

    /// <summary>Unlike scp, rsync renames each file into its place, so that no member reads half of one.</summary>
    public string Copy(MemberHost member) => member.Host.IsLoopback
        ? $"rsync -a {Source(member)} {ShellText.Quote(plan.ConfigRoot + "/")}"
        : $"rsync -a --chown=etcd:etcd {Source(member)} "
            + ShellText.Quote($"root@{member.Host.InUrl}:{plan.ConfigRoot}/");

    /// <summary>Copies a member's start marks to its folder, from which a machine is installed again.</summary>
    public string FetchMarks(MemberHost member) => "rsync -r "
        + ShellText.Quote(
            $"{(member.Host.IsLoopback ? "" : $"root@{member.Host.InUrl}:")}{plan.ConfigFolder(member)}/"
            + ConfigurationText.Marks)
        + $" {Source(member)}";

    /// <summary>Returns the copy, if one is needed, and the start.</summary>
    public IEnumerable<string> CopyAndStart(MemberHost member) =>
        IsInPlace ? [Start(member)] : [Copy(member), Start(member)];

    // The unit is copied, because the member's user owns its folder. A package may have started a member under the
    // same unit name, so it is restarted.
    private string Start(MemberHost member)
    {
        var folder = plan.ConfigFolder(member);
        var remote = $"install -m 644 {ShellText.Quote($"{folder}/{FolderNames.Unit}")} /etc/systemd/system/ "
            + "&& systemctl reenable etcd && systemctl restart --no-block etcd";
        return member.Host.IsLoopback
            ? $"etcd --config-file={ShellText.Quote($"{folder}/{FolderNames.Configuration}")} &"
            : $"ssh root@{member.Host} {ShellText.Quote(remote)}";
    }

    private string Source(MemberHost member) => ShellText.Quote(Path.Join(root, member.Name));
}
