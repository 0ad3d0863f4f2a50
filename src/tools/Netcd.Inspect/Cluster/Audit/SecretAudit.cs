using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.Inspect.Cluster.Helm;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Audit;

/// <summary>Finds out which confidential objects anybody who has the data can read.</summary>
/// <param name="registry">The objects.</param>
/// <param name="space">The namespace; empty for all.</param>
/// <param name="withValues">Whether entries have their values, and not only their names.</param>
public sealed class SecretAudit(ClusterRegistry registry, string space, bool withValues)
{
    /// <summary>The search for earlier values. Run it after <see cref="ReadAsync"/>.</summary>
    public OlderCopies Copies { get; } = new(registry, space, content => Entries(content, withValues));

    /// <summary>For each resource that has been read: how many objects are in plain text.</summary>
    public List<(string Name, long Plain, long All)> Totals { get; } = [];

    /// <summary>Returns the current objects.</summary>
    public async IAsyncEnumerable<AuditedObject> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var (word, name) in new[] { ("secrets", "secrets"), ("configmaps", "config maps") })
        {
            var (plain, all) = (0L, 0L);
            foreach (var resource in await registry.FindAsync(word, cancellation))
            {
                await foreach (var item in registry.ReadStoredAsync(resource, space, cancellation))
                {
                    var stored = ObjectReader.Read(item.Stored.Value, registry.Kinds);
                    var content = new ObjectPart(ObjectReader.Read(item.Stored.Readable, registry.Kinds)?.Content);
                    var form = stored is null ? RegistryObject.Damaged
                        : stored.Encryption is { } label ? EncryptionText.Of(label)
                        : AuditedObject.PlainText;
                    yield return new AuditedObject(
                        item.Namespace, resource.NameOf(item.Name), content["type"].Text, form,
                        Entries(content, withValues));
                    Copies.AddCurrent(item.Stored);
                    Copies.WithConfigMaps |= word == "configmaps" && stored?.Encryption is not null;
                    all++;
                    plain += PlainCopy.IsPlain(item.Stored.Value) ? 1 : 0;
                }
            }

            Totals.Add((name, plain, all));
        }

        if (Totals.TrueForAll(static total => total.All == 0)
            && !await registry.ReadAllAsync(withValues: false, cancellation).AnyAsync(cancellation))
        {
            throw new StoreReadException(
                $"no Kubernetes objects found in {registry.Reader.Name}: there is no key below {registry.Prefix}/");
        }
    }

    private static List<string> Entries(ObjectPart content, bool hasValues)
    {
        var entries = new List<string>();
        var isSecret = content["kind"].Text == "Secret";
        foreach (var (member, isEncoded) in new[] { ("data", isSecret), ("stringData", false), ("binaryData", true) })
        {
            foreach (var (name, value) in content[member].Members)
            {
                var release = hasValues && name == HelmRelease.Entry ? HelmRelease.TextOf(content) : null;
                entries.Add(hasValues ? $"{name}={Value(release ?? value.Text, isEncoded && release is null)}" : name);
            }
        }

        return entries;
    }

    private static string Value(string text, bool isEncoded)
    {
        var bytes = new byte[text.Length];
        return isEncoded && Convert.TryFromBase64String(text, bytes, out var length)
            ? VisibleText.Of(bytes.AsSpan(0, length))
            : VisibleText.Of(text);
    }
}
