namespace Netcd.CommandLine.Completion;

/// <summary>
/// What the shell should do with the candidates. The numbers are cobra's, because completion scripts use them.
/// </summary>
[Flags]
internal enum ShellDirective
{
    /// <summary>The shell may offer files if there are no candidates.</summary>
    Default = 0,
    Error = 1,
    NoSpace = 2,
    NoFiles = 4,
}
