using Netcd.Base;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>Describes an encryption label to users.</summary>
public static class EncryptionText
{
    public static string Of(EncryptionLabel label) =>
        VisibleText.Of(label.KeyName.Length == 0 ? label.Provider : $"{label.Provider}, key {label.KeyName}");

    /// <summary>Says why an object cannot be read if no keys were given.</summary>
    public static string WithoutKey(EncryptionLabel label) =>
        $"the API server encrypted this object: {Of(label)}. "
        + (label.Provider == "kms" ? "Only an API server can decrypt it" : "--encryption-config names the keys");
}
