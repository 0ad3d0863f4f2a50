namespace Netcd.Native.Processes;

/// <summary>The environment as the native libraries of this process see it.</summary>
public static class LibraryEnvironment
{
    /// <summary>
    /// Keeps .NET from reading all certificates that the system trusts. It otherwise does so before its first TLS
    /// connection, even if it is to trust only others, which takes 35 ms for the 140 files of Debian's ca-certificates.
    /// .NET finds these files through OpenSSL's variables. The conditions of <see cref="Set"/> apply.
    /// </summary>
    public static void HideSystemCertificates()
    {
        Set("SSL_CERT_DIR", "");
        Set("SSL_CERT_FILE", "");
    }

    /// <summary>
    /// Sets a variable for native libraries only: neither <see cref="Environment"/> nor child processes see it. Call
    /// this while only one thread is active, because libraries read the environment without a lock.
    /// </summary>
    public static void Set(string name, string value)
    {
        // The first call of this makes .NET copy the environment, for itself and for child processes.
        _ = Environment.GetEnvironmentVariables();
        if (LibC.SetVariable(name, value, overwrite: 1) != 0)
        {
            throw NativeError.Last("setenv", name);
        }
    }
}
