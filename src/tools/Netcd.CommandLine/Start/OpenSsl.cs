using System.Runtime.InteropServices;

namespace Netcd.CommandLine.Start;

/// <summary>
/// The framework loads OpenSSL when it is first needed for encryption, hashing or random numbers, and aborts the
/// process if it is missing. Programs that will need it check here first, and report what to install.
/// </summary>
public static class OpenSsl
{
    /// <summary>The error message for a machine without OpenSSL.</summary>
    public const string IsMissing =
        "cannot load OpenSSL (libssl.so.3 and libcrypto.so.3): install the package libssl3 on Debian and Ubuntu, "
        + "openssl-libs on RHEL and Fedora";

    // In the framework's order. A version in the framework's environment variable comes first.
    private static readonly string[] Versions = ["3", "1.1"];

    private static readonly Lazy<bool> Loaded = new(Load);

    /// <summary>Whether the library can be loaded. It then stays loaded.</summary>
    public static bool IsAvailable => Loaded.Value;

    /// <summary>Ends a command that needs OpenSSL if it is missing.</summary>
    /// <exception cref="ExitException">OpenSSL is missing.</exception>
    public static void Require()
    {
        if (!IsAvailable)
        {
            throw new ExitException(ExitCodes.Error, IsMissing);
        }
    }

    private static bool Load()
    {
        var chosen = Environment.GetEnvironmentVariable("DOTNET_OPENSSL_VERSION_OVERRIDE");
        return !OperatingSystem.IsLinux()
            || Versions.Prepend(chosen).Any(
                version => version is { Length: > 0 } && NativeLibrary.TryLoad($"libssl.so.{version}", out _));
    }
}
