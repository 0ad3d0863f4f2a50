using Netcd.TestKit;

namespace Netcd.Load.Comparison;

/// <summary>The flags for mutual TLS with certificates like kubeadm's, which it creates in a directory.</summary>
internal sealed class BenchCertificates(string directory)
{
    private readonly TestCertificates _files = new TestCertificates(directory).WithKubeadmSet();

    public string[] ServerFlags => _files.MutualTlsFlags;

    public string[] ClientOptions => Options("apiserver-etcd-client");

    public string[] BareServerOptions => Options("server");

    private string[] Options(string name) =>
        [$"--cacert={_files.CaFile}", $"--cert={_files.CertFile(name)}", $"--cert-key={_files.KeyFile(name)}"];
}
