using System.IO.Pipes;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Ctl.Session;

namespace Netcd.Ctl.Tests.Session;

/// <summary>The client reads the CA file first, but Go's etcdctl reports errors in the pair first.</summary>
public sealed class CertificateFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("netcd-certificates-").FullName + "/";

    public CertificateFilesTests()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=client", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        File.WriteAllText(_folder + "crt", certificate.ExportCertificatePem());
        File.WriteAllText(_folder + "key", key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(_folder + "other", other.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(_folder + "empty", "");
    }

    [Fact]
    public async Task Valid_files_give_a_client()
    {
        await using var client = CertificateFiles.CreateClient(Options("crt", "key", "crt"));
        Assert.NotNull(client);
    }

    [Theory]
    [InlineData("crt",    "",       "no-ca", "KeyFile and CertFile must both be present[key: , cert: crt]")]
    [InlineData("",       "key",    "crt",   "KeyFile and CertFile must both be present[key: key, cert: ]")]
    [InlineData("no-crt", "no-key", "no-ca", "open no-crt: no such file or directory")]
    [InlineData("crt",    "no-key", "empty", "open no-key: no such file or directory")]
    [InlineData("crt",    "other",  "no-ca", "tls: private key does not match public key (certificate crt, key other)")]
    [InlineData("crt",    "empty",  "crt",   "tls: failed to find any PEM data in key input (certificate crt, key empty)")]
    [InlineData("crt",    "key",    "no-ca", "open no-ca: no such file or directory")]
    public void The_first_error_in_the_order_of_Go_is_reported(string certificate, string key, string ca, string expected)
    {
        var exit = Assert.Throws<ExitException>(() => CertificateFiles.CreateClient(Options(certificate, key, ca)));
        Assert.Equal((ExitCodes.BadArguments, expected), (exit.Code, exit.Message.Replace(_folder, "")));
    }

    [Fact]
    public void A_CA_file_without_a_certificate_is_reported_by_the_client()
    {
        var problem = Assert.Throws<CryptographicException>(
            () => CertificateFiles.CreateClient(Options("crt", "key", "empty")));
        Assert.Equal($"tls: failed to find any PEM data in the trusted CA file ({_folder}empty)", problem.Message);
    }

    [Fact]
    public void An_invalid_key_from_a_pipe_is_reported()
    {
        using var writer = new AnonymousPipeServerStream(PipeDirection.Out);
        using var reader = writer.ClientSafePipeHandle;
        File.CreateSymbolicLink(_folder + "pipe", $"/proc/self/fd/{writer.GetClientHandleAsString()}");
        writer.Write("no key"u8);
        writer.SafePipeHandle.Dispose();
        var exit = Assert.Throws<ExitException>(() => CertificateFiles.CreateClient(Options("crt", "pipe", "crt")));
        Assert.StartsWith("tls: failed to find any PEM data in key input", exit.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private EtcdClientOptions Options(string certificate, string key, string ca) => new()
    {
        Endpoints = ["https://127.0.0.1:1"],
        Tls = new EtcdTlsOptions { CertificateFile = PathOf(certificate), KeyFile = PathOf(key), CaFile = PathOf(ca) },
    };

    private string PathOf(string name) => name.Length > 0 ? _folder + name : "";
}
