namespace Netcd.CommandLine.Help;

/// <summary>netcd's own commands for one task. An example makes a command a part of the group.</summary>
/// <param name="Title">The heading on the program's help page.</param>
/// <param name="Examples">Each has a command's path below the program, a comment, and a line for a shell.</param>
public sealed record HelpGroup(string Title, (string Command, string Purpose, string Line)[] Examples);
