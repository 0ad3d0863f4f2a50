using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>SeaweedFS on loopback, with one bucket.</summary>
internal sealed class S3Server : IAsyncDisposable
{
    public const string Bucket = "backups";

    private const string User = "netcd-test";
    private const string Secret = "not-a-real-secret";

    private static readonly string[] PortFlags =
    [
        "s3.port", "s3.port.grpc", "master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port",
        "filer.port.grpc",
    ];

    private readonly TemporaryDirectory _directory = new();
    private readonly int[] _ports = [.. PortFlags.Select(static _ => FreePorts.Take())];
    private BackgroundProcess? _process;

    public static string Program => Path.Combine(Programs.Peers, "seaweedfs", "bin", "weed");

    /// <summary>The variables of a client. It finds no settings of this machine, and asks no other host for any.</summary>
    public Dictionary<string, string> Environment => new(StringComparer.Ordinal)
    {
        ["AWS_ENDPOINT_URL"] = Url,
        ["AWS_ENDPOINT_URL_S3"] = Url,
        ["AWS_ACCESS_KEY_ID"] = User,
        ["AWS_SECRET_ACCESS_KEY"] = Secret,
        ["AWS_REGION"] = "us-east-1",
        ["AWS_EC2_METADATA_DISABLED"] = "true",
        ["HOME"] = _directory.Path,
        ["NO_PROXY"] = "127.0.0.1",
    };

    private string Url => $"http://127.0.0.1:{_ports[0]}";

    public async Task StartAsync()
    {
        _process = new BackgroundProcess(
            Program,
            [
                "server", $"-dir={_directory.Path}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3", "-s3.port.iceberg=0",
                "-master.telemetry=false", "-master.volumeSizeLimitMB=512", "-volume.max=32", "-volume.minFreeSpace=1MiB",
                "-volume.preStopSeconds=0", "-master.peers=none",
                .. PortFlags.Zip(_ports, static (flag, port) => $"-{flag}={port}"),
            ],
            new Dictionary<string, string>(Environment, StringComparer.Ordinal) { ["TMPDIR"] = _directory.Path });
        await Eventually.UntilAsync("SeaweedFS does not store files", async () =>
        {
            Assert.False(_process.HasExited, _process.Log);
            await PutAsync(Bucket);
            return await PutAsync($"{Bucket}/ready", "--data", "yes");
        });
    }

    public async Task StopAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
            _process = null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _directory.Dispose();
    }

    private async Task<bool> PutAsync(string path, params string[] more) => (await ProcessRunner.RunAsync(
        "curl",
        [
            "--fail", "--silent", "--noproxy", "*", "--max-time", "5", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user",
            $"{User}:{Secret}", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-X", "PUT", $"{Url}/{path}",
            .. more,
        ])).ExitCode == 0;
}
