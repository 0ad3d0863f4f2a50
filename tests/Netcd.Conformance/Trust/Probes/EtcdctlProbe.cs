using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Trust.Generator;

namespace Netcd.Conformance.Trust.Probes;

/// <summary>
/// Listens with each leaf of a batch on a port of its own, and sees whether etcdctl accepts it. One run of
/// <c>endpoint health</c> connects to all of them side by side.
/// </summary>
internal sealed class EtcdctlProbe(string program, PkiBatch batch)
{
    public async Task<Dictionary<(Pki, TrustQuestion), TrustAnswer>> AskAllAsync()
    {
        var (answers, _) = await RunAsync(batch.Pkis, explains: false);
        return batch.Pkis.Zip(answers).ToDictionary(pair => (pair.First, TrustQuestion.Etcdctl), pair => pair.Second);
    }

    /// <summary>Runs etcdctl again until it gives up, because only then it prints why it refuses a server.</summary>
    public async Task<string> ExplainAsync(Pki pki)
    {
        var (_, output) = await RunAsync([pki], explains: true);
        return output.Split('\n').FirstOrDefault(line => line.Contains("handshake")) is { } found
            ? found[found.IndexOf("handshake")..]
            : output.Trim().ReplaceLineEndings(" ");
    }

    private async Task<(TrustAnswer[] Answers, string Output)> RunAsync(IReadOnlyList<Pki> pkis, bool explains)
    {
        var ports = pkis.Select(_ => FreePorts.Take()).ToList();
        var listeners = ports.Select(port => new TcpListener(IPAddress.Loopback, port)).ToList();
        try
        {
            listeners.ForEach(listener => listener.Start());
            using var process = Start(pkis.Zip(ports, (pki, port) => $"https://{pki.Host}:{port}"), explains ? 4 : 300);
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            var output = process.StandardError.ReadToEndAsync(limit.Token);
            try
            {
                var answers = await Task.WhenAll(
                    pkis.Zip(listeners, (pki, listener) => ServeAsync(pki, listener, output, limit.Token)));
                while (explains && !output.IsCompleted)
                {
                    await ServeAsync(pkis[0], listeners[0], output, limit.Token);
                }

                return (answers, explains ? await output : "");
            }
            finally
            {
                process.Kill();
                await process.WaitForExitAsync(CancellationToken.None);
            }
        }
        finally
        {
            listeners.ForEach(listener => listener.Dispose());
            ports.ForEach(FreePorts.Return);
        }
    }

    private Process Start(IEnumerable<string> endpoints, int timeoutSeconds)
    {
        var start = new ProcessStartInfo(
            program,
            [
                $"--endpoints={string.Join(',', endpoints)}", $"--cacert={batch.CaFile}", $"--cert={batch.CertFile}",
                $"--key={batch.KeyFile}", $"--dial-timeout={timeoutSeconds}s", $"--command-timeout={timeoutSeconds}s",
                "endpoint", "health",
            ])
        {
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        return Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
    }

    private async Task<TrustAnswer> ServeAsync(Pki pki, TcpListener listener, Task<string> output, CancellationToken token)
    {
        var accepting = listener.AcceptTcpClientAsync(token).AsTask();
        if (await Task.WhenAny(accepting, output) == output)
        {
            return TrustAnswer.Ended(await output);
        }

        using var client = await accepting;
        var handshake = batch.HandshakeOf(pki, client.GetStream());
        return await TrustAnswer.OfAsync(handshake, handshake.ServeAsync(token));
    }
}
