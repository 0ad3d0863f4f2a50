namespace Netcd.CommandLine.Help;

/// <summary>The layout of the help pages.</summary>
public enum HelpStyle
{
    /// <summary>
    /// etcdctl's layout: NAME, USAGE, COMMANDS, OPTIONS. Printed to standard output even after an error.
    /// </summary>
    Etcd,

    /// <summary>Only cobra's usage, as in etcdutl. After an error it is printed to standard error.</summary>
    Cobra,

    /// <summary>
    /// cobra's default, as in the subcommands of etcd: the description and then the usage. After an error, only the
    /// usage is printed, followed by the error without a prefix.
    /// </summary>
    CobraWithSummary,
}
