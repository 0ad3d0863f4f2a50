using Netcd.CommandLine;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Session;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary>Finds the flags that a recommended command must repeat to reach the same cluster.</summary>
internal static class ConnectionFlags
{
    private static readonly string[] Repeated =
    [
        GlobalFlags.CaCert, GlobalFlags.Cert, GlobalFlags.Key, GlobalFlags.InsecureSkipVerify,
        GlobalFlags.InsecureTransport, GlobalFlags.User,
    ];

    /// <summary>Flags from the environment are left out, and so is the password, for which the command asks.</summary>
    public static CommandText Read(Invocation invocation)
    {
        bool IsVariable(string flag) => InheritedFlags.IsInherited(invocation, flag);
        bool IsFlag(string flag) => invocation.Changed(flag) && !IsVariable(flag);
        string ValueOf(string flag) =>
            flag == GlobalFlags.User ? invocation.Text(flag).Split(':')[0] : invocation.Text(flag);
        string[] node = NodeFlag.Repeated(invocation) is { } given ? [given] : [];
        return new CommandText(
            [.. node, .. Repeated.Where(IsFlag).Select(flag => $"--{flag}={ValueOf(flag)}")],
            IsFlag(GlobalFlags.Endpoints)
                ? string.Join(',', invocation.List(GlobalFlags.Endpoints).Select(EndpointText.WithoutCredentials))
                : null,
            IsVariable(GlobalFlags.Endpoints))
        {
            Control = NodeFlag.CommandsOf(invocation)?.Control,
            MetricsUrls = invocation.Command.Flags.Find(MetricsFlag.Name) is not null && IsFlag(MetricsFlag.Name)
                ? string.Join(',', invocation.List(MetricsFlag.Name))
                : null,
        };
    }
}
