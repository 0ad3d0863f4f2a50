using Netcd.Base;

namespace Netcd.Web.Profiles;

/// <summary>The command line of this process as pages show it, without secrets.</summary>
public static class ShownCommandLine
{
    /// <summary>
    /// Returns the program and its arguments. The runtime's own list may begin with the library instead.
    /// </summary>
    public static IEnumerable<string> Read() =>
        SecretArguments.Hide(Environment.GetCommandLineArgs().Skip(1)).Prepend(Environment.ProcessPath ?? "etcd");
}
