using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Encryption;

/// <summary>The keys in an API server's EncryptionConfiguration. No message contains a secret.</summary>
public sealed class EncryptionConfig
{
    private const string Kms = "kms";

    private readonly string _file;
    private readonly List<ProviderKey> _keys = [];

    // For each entry, its resources and the key that writes them; null if its first provider has no key in the file.
    private readonly List<(string[] Resources, ProviderKey? Writer, bool StartsWithPlugin)> _entries = [];
    private readonly List<string> _plugins = [];

    private EncryptionConfig(string file) => _file = file;

    /// <param name="file">The name of the file, for messages.</param>
    /// <param name="text">YAML or JSON.</param>
    /// <exception cref="ObjectFormatException">The text is not such a configuration.</exception>
    public static EncryptionConfig Parse(string file, string text)
    {
        var root = new ObjectPart(YamlText.Read(text));
        if (root["kind"].Text is not ("EncryptionConfiguration" or "EncryptionConfig"))
        {
            throw new ObjectFormatException(
                "kind: must be EncryptionConfiguration, as in the file of the API server's "
                + "--encryption-provider-config");
        }

        var config = new EncryptionConfig(file);
        foreach (var (path, entry) in Items(root, "", "resources"))
        {
            var providers = Items(entry, $"{path}.", "providers").Select(ReadProvider).ToList();
            var plugins = entry["providers"].Items.Select(provider => provider[Kms]).ToList();
            config._plugins.AddRange(plugins.Where(plugin => plugin.Exists).Select(plugin => plugin["name"].Text));
            config._keys.AddRange(providers.SelectMany(keys => keys));
            config._entries.Add((
                [.. Items(entry, $"{path}.", "resources").Select(one => one.Item.Text)],
                providers[0].FirstOrDefault(), plugins[0].Exists));
        }

        return config;
    }

    /// <summary>Returns a key with its plain bytes, or with the reason why it has none.</summary>
    public StoredKey Decrypt(StoredKey key)
    {
        if (!key.Value.Span.StartsWith("k8s:enc:"u8))
        {
            return key;
        }

        return Open(key) is var (_, plain)
            ? key with { Decrypted = plain }
            : key with { DecryptionProblem = VisibleText.Of(Explain(key.Value)) };
    }

    /// <summary>Returns the key that decrypts a value; null if none does.</summary>
    public ProviderKey? KeyOf(StoredKey key) => Open(key)?.Key;

    /// <summary>
    /// Returns the key with which the API server writes a resource; null if it uses none of the file.
    /// </summary>
    public ProviderKey? WriterOf(string resource, string group) =>
        _entries.Find(entry => Covers(entry.Resources, resource, group)).Writer;

    /// <summary>Whether the API server writes a resource through a KMS plugin.</summary>
    public bool WritesWithPlugin(string resource, string group) =>
        _entries.Find(entry => Covers(entry.Resources, resource, group)).StartsWithPlugin;

    public bool HasPlugin(string name) => _plugins.Contains(name);

    private static bool Covers(string[] names, string resource, string group) => names.Any(name =>
        name == "*.*" || name == $"*.{group}" || name == $"{resource}.{group}"
        || (name == resource && group.Length == 0));

    private static IEnumerable<(string Path, ObjectPart Item)> Items(ObjectPart parent, string path, string name) =>
        parent[name].Items.Any()
            ? parent[name].Items.Select((item, index) => ($"{path}{name}[{index}]", item))
            : throw new ObjectFormatException($"{path}{name}: must be a list that is not empty");

    private static List<ProviderKey> ReadProvider((string Path, ObjectPart Item) provider) =>
        provider.Item.Members.Where(member => member.Value.Exists).ToList() switch
        {
            [{ Key: "identity" or Kms }] => [],
            [{ Key: ProviderKey.Cbc or ProviderKey.Gcm or ProviderKey.Box } only] =>
            [
                .. Items(only.Value, $"{provider.Path}.{only.Key}.", "keys")
                    .Select(key => ReadKey(only.Key, key.Path, key.Item)),
            ],
            _ => throw new ObjectFormatException(
                $"{provider.Path}: must have exactly one of aescbc, aesgcm, secretbox, kms and identity"),
        };

    private static ProviderKey ReadKey(string provider, string path, ObjectPart key)
    {
        var (name, text) = (key["name"].Text, key["secret"].Text);
        var secret = new byte[text.Length];
        if (name.Length == 0)
        {
            throw new ObjectFormatException($"{path}.name: must not be empty");
        }

        if (!Convert.TryFromBase64String(text, secret, out var length))
        {
            throw new ObjectFormatException($"{path}.secret: must be in base64");
        }

        var isBox = provider == ProviderKey.Box;
        return length == SecretBox.KeyBytes || (!isBox && length is 16 or 24)
            ? new ProviderKey(provider, name, secret[..length])
            : throw new ObjectFormatException(
                $"{path}.secret: has {length} bytes, but {provider} needs {(isBox ? "32" : "16, 24 or 32")}");
    }

    private (ProviderKey Key, byte[] Plain)? Open(StoredKey stored)
    {
        foreach (var key in _keys)
        {
            if (key.Decrypt(stored.Key.Span, stored.Value.Span) is { Length: > 0 } plain)
            {
                return (key, plain);
            }
        }

        return null;
    }

    private string Explain(ReadOnlyMemory<byte> value) =>
        ObjectReader.ReadHeader(value, KindTable.BuiltIn)?.Encryption switch
        {
            null => "the label of its encryption is damaged",
            { Provider: Kms } label =>
                $"it is encrypted through the KMS plugin \"{label.KeyName}\", whose keys only an API server can use",
            var label when _keys.Exists(key => key.IsNamedIn(value.Span)) =>
                $"the {label.Provider} key \"{label.KeyName}\" in {_file} does not decrypt it: "
                + "the key is wrong, or the value is damaged",
            var label => $"it needs the {label.Provider} key \"{label.KeyName}\", which {_file} does not have",
        };
}
