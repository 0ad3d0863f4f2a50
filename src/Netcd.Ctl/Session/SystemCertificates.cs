using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Ctl.Commands.Mirror;
using Netcd.Native.Processes;

namespace Netcd.Ctl.Session;

/// <summary>
/// Leaves out the system's trusted certificates if a command trusts only others. Reading them takes 36 of the 54 ms of
/// a command over TLS.
/// </summary>
internal static class SystemCertificates
{
    public static void LeaveOutIfUnused(Invocation invocation, EtcdClientOptions options)
    {
        // A mirror's destination may have a certificate that the system trusts, regardless of who signed the source's.
        if (options.Tls is { CaFile.Length: > 0 } && invocation.Command.Name != MakeMirrorCommand.Name)
        {
            LibraryEnvironment.HideSystemCertificates();
        }
    }
}
