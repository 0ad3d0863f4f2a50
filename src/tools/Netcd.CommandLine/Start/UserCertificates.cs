using System.Security.Cryptography.X509Certificates;

namespace Netcd.CommandLine.Start;

/// <summary>
/// The framework has a certificate store in the user's home directory, and opens it for every certificate check, even
/// if the trusted CAs are given. Without a home directory (no <c>HOME</c>, and a numeric user that is not in
/// /etc/passwd, as in many containers), every TLS connection would fail. Go's programs never use that store, and
/// neither do ours.
/// </summary>
public static class UserCertificates
{
    private const string Variable = "HOME";

    // This is a file, so not even root can create a directory below it.
    private const string NoDirectory = "/dev/null";

    /// <summary>
    /// Makes the framework use an empty store that cannot be written to. Call this first in a program, because the
    /// framework remembers the directory that it finds when a store is first opened.
    /// </summary>
    public static void Ignore()
    {
        var home = Environment.GetEnvironmentVariable(Variable);
        Environment.SetEnvironmentVariable(Variable, NoDirectory);
        try
        {
            // Every check opens this store. Opening it determines the directory, and reads no certificates.
            using var store = new X509Store(StoreName.Disallowed, StoreLocation.CurrentUser, OpenFlags.ReadOnly);
        }
        finally
        {
            // Commands that etcdctl starts need the user's own value.
            Environment.SetEnvironmentVariable(Variable, home);
        }
    }
}
