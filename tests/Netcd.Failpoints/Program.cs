using System.Net.Sockets;
using System.Reflection;
using Netcd.Base.TestBuilds;
using Netcd.Failpoints;

// etcd with failpoints: docs/developers/testing.md. The server sets this variable too, but our socket comes first.
Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");

var table = new FailpointTable();
try
{
    table.SetAll(Environment.GetEnvironmentVariable("GOFAIL_FAILPOINTS") ?? "");
    if (Environment.GetEnvironmentVariable("GOFAIL_HTTP") is { Length: > 0 } address)
    {
        // The suite draws its fault from those that are listed. It passes only variables with this prefix on.
        var listed = Environment.GetEnvironmentVariable("ETCD_LISTED_FAILPOINTS")?.Split(',') ?? FailpointNames.All;
        Environment.SetEnvironmentVariable("ETCD_LISTED_FAILPOINTS", null);
        new FailpointListener(table, listed).Start(address);
    }
}
catch (Exception problem) when (problem is FormatException or SocketException)
{
    Console.Error.WriteLine($"cannot set up failpoints: {problem.Message}");
    return 1;
}

Failpoint.Reached = table.Hit;
Failpoint.KeepsLogAsEtcd = true;
var main = Assembly.Load("etcd").EntryPoint!.CreateDelegate<Func<string[], int>>();
return main(args);
