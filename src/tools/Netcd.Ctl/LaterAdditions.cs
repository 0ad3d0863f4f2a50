using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Commands.Nodes;
using Netcd.Ctl.Commands.Kv;
using Netcd.Ctl.Commands.Maintenance;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Session;

namespace Netcd.Ctl;

/// <summary>
/// The commands and flags that etcdctl got after 3.5. They always work, but they are hidden unless a later release is
/// selected, because the default help pages must equal those of 3.5. Besides them, only netcd's flags are hidden.
/// </summary>
internal static class LaterAdditions
{
    public static void Show(Command command, ToolsRelease release)
    {
        command.IsHidden &= !release.ShowsAdditionsOf(MinorOf(command.Name));
        foreach (var flag in command.Flags.Sorted.Concat(command.PersistentFlags.Sorted))
        {
            flag.IsHidden &= IsOwn(flag) || !release.ShowsAdditionsOf(MinorOf(flag.Name));
        }

        foreach (var child in command.Children)
        {
            Show(child, release);
        }
    }

    /// <summary>Whether a global flag is one that no release of etcd has.</summary>
    public static bool IsOwn(Flag flag) => flag.Name is NodeFlag.Name or ExpectFlags.Cluster;

    private static int MinorOf(string name) =>
        name is OptionsCommand.Name or GetCommand.StreamFlag or GlobalFlags.Token ? 7 : 6;
}
