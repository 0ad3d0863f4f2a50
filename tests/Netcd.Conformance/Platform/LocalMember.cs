using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>Starts a member on loopback through another program, which changes its permissions or limits.</summary>
internal static class LocalMember
{
    /// <param name="runner">A program with arguments that replaces itself with the member.</param>
    /// <param name="dataDirectory">The data directory of the member.</param>
    /// <param name="kind">The program of the member.</param>
    public static EtcdServer LaunchUnder(
        IReadOnlyList<string> runner, string dataDirectory, ServerKind kind = ServerKind.Netcd)
    {
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        var peer = $"http://127.0.0.1:{FreePorts.Take()}";
        return EtcdServer.LaunchUnder(
            runner, kind, client, StartFlags.Of("m1", dataDirectory, client, peer));
    }
}
