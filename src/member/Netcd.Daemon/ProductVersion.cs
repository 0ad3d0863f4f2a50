using System.Reflection;
using System.Runtime.InteropServices;
using Netcd.Base;

namespace Netcd.Daemon;

/// <summary>The versions that this program reports.</summary>
internal static class ProductVersion
{
    /// <summary>netcd's own version.</summary>
    public static string Own { get; } =
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion ?? "0.0.0";

    public static string Text =>
        $"""
        etcd Version: {ServerVersion.Text}
        netcd Version: {Own}
        .NET Version: {Environment.Version}
        OS/Arch: linux/{Architecture}

        """;

    /// <summary>The processor architecture with Go's name.</summary>
    public static string Architecture => RuntimeInformation.ProcessArchitecture switch
    {
        System.Runtime.InteropServices.Architecture.X64 => "amd64",
        var other => other.ToString().ToLowerInvariant(),
    };
}
