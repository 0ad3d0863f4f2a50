using Netcd.CommandLine;
using Netcd.CommandLine.Help;

namespace Netcd.Ctl.Commands.Maintenance;

/// <summary>Lists all global flags; source: etcd 3.7's etcdctl/ctlv3/command/options_command.go.</summary>
internal static class OptionsCommand
{
    public const string Name = "options";

    public static Command Create() => new(Name, "Show the global command-line flags")
    {
        IsHidden = true,
        Run = invocation =>
        {
            invocation.Console.WriteLine("The following options can be passed to any command:");
            var flags = invocation.Command.Root.PersistentFlags.Sorted;
            invocation.Console.WriteLine(CobraPage.Table(flags.Where(static flag => !LaterAdditions.IsOwn(flag))));
            return Task.CompletedTask;
        },
    };
}
