using System.Text;

namespace Netcd.Kubernetes;

/// <summary>The plain text before the encrypted bytes of a value, which describes the encryption.</summary>
/// <param name="Provider">The provider, such as <c>aescbc</c>, <c>secretbox</c> or <c>kms</c>.</param>
/// <param name="Version">Version of the provider's format, such as <c>v1</c>.</param>
/// <param name="KeyName">Name of the key, or of the KMS plugin, in the API server's encryption configuration.</param>
public sealed record EncryptionLabel(string Provider, string Version, string KeyName)
{
    private const int LabelBytesMax = 1024;

    /// <summary>
    /// Reads <c>k8s:enc:PROVIDER:VERSION:KEY:</c> at the start of a value; null if the value does not start like this.
    /// </summary>
    internal static EncryptionLabel? Read(ReadOnlySpan<byte> value)
    {
        if (!value.StartsWith("k8s:enc:"u8))
        {
            return null;
        }

        var rest = value[8..Math.Min(value.Length, LabelBytesMax)];
        Span<Range> parts = stackalloc Range[4];
        var count = 0;
        var start = 0;
        while (count < 3 && rest[start..].IndexOf((byte)':') is >= 0 and var length)
        {
            parts[count++] = start..(start + length);
            start += length + 1;
        }

        return count == 3
            ? new EncryptionLabel(
                Encoding.UTF8.GetString(rest[parts[0]]),
                Encoding.UTF8.GetString(rest[parts[1]]),
                Encoding.UTF8.GetString(rest[parts[2]]))
            : null;
    }
}
