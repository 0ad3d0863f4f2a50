using System.Text;

namespace Netcd.Kubernetes.Tests.Support;

/// <param name="Stored">The bytes that etcd stores.</param>
/// <param name="JsonBytes">The object as JSON.</param>
/// <param name="YamlBytes">The YAML that kubectl prints.</param>
internal sealed record GoldenObject(byte[] Stored, byte[] JsonBytes, byte[] YamlBytes)
{
    public string Yaml => Encoding.UTF8.GetString(YamlBytes);

    public string Json => Encoding.UTF8.GetString(JsonBytes);
}
