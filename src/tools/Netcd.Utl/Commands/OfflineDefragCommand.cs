using Netcd.CommandLine;
using Netcd.Commands.Files;
using Netcd.Commands.Nodes;
using Netcd.Offline.Maintenance;

namespace Netcd.Utl.Commands;

/// <summary>Source: etcdutl/etcdutl/defrag_command.go.</summary>
internal static class OfflineDefragCommand
{
    internal static Command Create()
    {
        var command = new Command("defrag", "Defragments the storage of the etcd")
        {
            Run = invocation =>
            {
                var directory = invocation.Text("data-dir");
                ExpectFlags.Require(invocation, directory, invocation.Text("wal-dir"));
                return OfflineWork.RunInterruptiblyAsync(
                    invocation,
                    (tools, cancellation) =>
                    {
                        Defragmenter.Run(tools, directory, cancellation);
                        return Task.CompletedTask;
                    },
                    problem => $"Failed to defragment etcd data[{directory}] ({problem})");
            },
        };
        command.Flags.String("data-dir", "", "Required. Defragments a data directory not in use by etcd.")
            .IsRequired = true;
        command.Flags.String("wal-dir", "", "The member's --wal-dir, whose log has its IDs").IsHidden = true;
        ExpectFlags.AddTo(command.Flags, isHidden: true);
        return command;
    }
}
