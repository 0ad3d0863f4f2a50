using Netcd.TestKit;

namespace Netcd.Load.Comparison;

/// <summary>The flags for mutual TLS with certificates like kubeadm's, which it creates in a directory.</summary>
internal sealed class BenchCertificates(string directory)
{
    private const string Client = "apiserver-etcd-client";

    private readonly TestCertificates _files = new TestCertificates(directory).WithKubeadmSet();

    public string[] ServerFlags => _files.MutualTlsFlags;

    public string[] ClientOptions =>
        [$"--cacert={_files.CaFile}", $"--cert={_files.CertFile(Client)}", $"--cert-key={_files.KeyFile(Client)}"];
}
