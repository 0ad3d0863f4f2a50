using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Disk;
using Netcd.Grpc.Dialing;

namespace Netcd.Ctl.Session;

/// <summary>Reads the client's settings from the global flags; source: etcdctl/ctlv3/command/global.go.</summary>
internal static class ClientSettings
{
    public static EtcdClientOptions Read(Invocation invocation, IReadOnlyList<string> endpoints)
    {
        var certificate = PathOf(invocation, GlobalFlags.Cert);
        var key = PathOf(invocation, GlobalFlags.Key);
        var authorities = PathOf(invocation, GlobalFlags.CaCert);
        var token = TokenOf(invocation);
        var (user, password) = Credentials(
            invocation.Console,
            token is null ? invocation.Text(GlobalFlags.User) : "",
            invocation.Text(GlobalFlags.Password),
            "Password: ");
        var domain = invocation.Bool(GlobalFlags.InsecureDiscovery) ? "" : invocation.Text(GlobalFlags.DiscoverySrv);
        var defaults = new EtcdClientOptions { Endpoints = endpoints };
        return defaults with
        {
            SendBytesMax = Limit(invocation, GlobalFlags.MaxRequestBytes, defaults.SendBytesMax),
            ReceiveBytesMax = Limit(invocation, GlobalFlags.MaxRecvBytes, defaults.ReceiveBytesMax),
            DialTimeout = invocation.Duration(GlobalFlags.DialTimeout),
            ConnectTimeout = null, // Like Go's watch, lock and elect, commands wait for the cluster.
            KeepAliveTime = invocation.Duration(GlobalFlags.KeepAliveTime),
            KeepAliveTimeout = invocation.Duration(GlobalFlags.KeepAliveTimeout),
            Proxy = EnvironmentProxy.ForGrpc(invocation.Console.Environment.GetValueOrDefault),
            Username = user,
            Password = password,
            Token = token,

            // If the output is read slowly, no events may be lost to a compaction. So watches buffer without a limit.
            WatchBatchesMax = int.MaxValue,
            WatchBytesMax = int.MaxValue,
            Tls = Tls(
                new EtcdTlsOptions
                {
                    CertificateFile = certificate,
                    KeyFile = key,
                    CaFile = authorities,
                    ServerName = domain,
                    InsecureSkipVerify = invocation.Bool(GlobalFlags.InsecureSkipVerify),
                },
                invocation.Bool(GlobalFlags.InsecureTransport)),
        };
    }

    /// <summary>Returns null if no flag asks for TLS.</summary>
    public static EtcdTlsOptions? Tls(EtcdTlsOptions files, bool isInsecure) =>
        isInsecure && files is { CertificateFile: "", KeyFile: "", CaFile: "", ServerName: "" } ? null : files;

    /// <summary>Returns user and password. The password is from its flag, the user flag or the terminal.</summary>
    public static (string? User, string? Password) Credentials(
        ProgramConsole console, string user, string password, string prompt)
    {
        if (user.Length == 0)
        {
            return (null, null);
        }

        if (password.Length > 0)
        {
            return (user, password);
        }

        var parts = user.Split(':', 2);
        return parts.Length == 2 ? (parts[0], parts[1]) : (user, console.ReadSecret(prompt));
    }

    // Returns null if there is no token. A token takes precedence over a user, and must fit into a header.
    private static string? TokenOf(Invocation invocation) => invocation.Text(GlobalFlags.Token) switch
    {
        "" => null,
        var token when token.AsSpan().ContainsAnyExceptInRange(' ', '~') => throw new ExitException(
            ExitCodes.Error, $"--{GlobalFlags.Token} contains characters that are not printable ASCII"),
        var token => token,
    };

    private static int Limit(Invocation invocation, string flag, int otherwise) =>
        invocation.Number(flag) is > 0 and <= int.MaxValue and var bytes ? (int)bytes : otherwise;

    private static string PathOf(Invocation invocation, string flag)
    {
        var path = invocation.Text(flag);
        return path.Length == 0 && invocation.Changed(flag)
            ? throw new ExitException(ExitCodes.BadArguments, $"empty string is passed to --{flag} option")
            : SystemPath.Of(path);
    }
}
