using System.Diagnostics;
using Netcd.Load.Comparison;
using Netcd.Load.Connections;

namespace Netcd.Load.Echo;

/// <summary>
/// Measures a <see cref="BareEchoServer"/> in its own process. Its CPU time is what the kernel and OpenSSL cost any
/// server that exchanges the same bytes.
/// </summary>
internal static class BareEchoMeter
{
    /// <summary>Returns the CPU seconds for 100,000 of the row's requests, including its handshakes.</summary>
    /// <param name="kind">What to exchange.</param>
    /// <param name="requests">The number of requests that the row has made.</param>
    /// <param name="tls">The certificates; null without TLS.</param>
    /// <param name="file">A new file for the server. It is deleted afterwards.</param>
    public static async Task<double> MeasureAsync(EchoKind kind, long requests, BenchCertificates? tls, string file)
    {
        var endpoint = $"--endpoint={ServerUnderLoad.NewUrl(tls)}";
        string[] arguments =
        [
            typeof(BareEchoMeter).Assembly.Location, "echo-server", endpoint, .. tls?.BareServerOptions ?? [],
            $"--conns={kind.Connections}", $"--sync-file={file}",
        ];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            UseShellExecute = false, RedirectStandardOutput = true,
        };

        // Otherwise the runtime would recompile hot methods during the measurement.
        start.Environment["DOTNET_TieredCompilation"] = "0";
        using var server = Process.Start(start) ?? throw new LoadException("cannot start the echo server");
        try
        {
            LoadException.ThrowUnless(await server.StandardOutput.ReadLineAsync() is not null, "the echo server ended");
            var dialer = new LoadDialer(new LoadOptions([endpoint, .. tls?.ClientOptions ?? []]));
            var calls = (int)Math.Max(1, requests / kind.Requests);
            await EchoClient.RunAsync(dialer, kind, (calls / 20) + kind.Calls.Length);
            var before = LoadSystemCalls.CpuSeconds(server.Id);
            await EchoClient.RunAsync(dialer, kind, calls);
            return (LoadSystemCalls.CpuSeconds(server.Id) - before) * 100_000 / ((double)calls * kind.Requests);
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
            File.Delete(file);
        }
    }
}
