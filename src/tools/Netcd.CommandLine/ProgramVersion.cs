using System.Reflection;

namespace Netcd.CommandLine;

/// <summary>The versions of etcd that help pages and the <c>version</c> commands show.</summary>
public sealed record ProgramVersion(string Version, string ApiVersion)
{
    /// <summary>Returns a tool's <c>version</c> command, which prints etcd's lines and then netcd's version.</summary>
    /// <param name="name">The tool's name.</param>
    /// <param name="program">A type of the tool's assembly, which has netcd's version.</param>
    public Command CommandOf(string name, Type program) => new("version", $"Prints the version of {name}")
    {
        Run = invocation =>
        {
            var own = program.Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
            invocation.Console.WriteLine($"{name} version: {Version}");
            invocation.Console.WriteLine($"API version: {ApiVersion}");
            invocation.Console.WriteLine($"netcd version: {own?.InformationalVersion ?? "0.0.0"}");
            return Task.CompletedTask;
        },
    };
}
