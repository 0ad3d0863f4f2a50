namespace Netcd.CommandLine;

/// <summary>The check of a command's arguments before it runs.</summary>
public enum ArgumentRule
{
    /// <summary>The command checks its arguments itself.</summary>
    Any,

    /// <summary>No arguments. An argument is reported as an unknown subcommand.</summary>
    None,

    AtLeastOne,

    ExactlyOne,
}
