namespace Netcd.Client;

/// <summary>
/// A range of keys in etcd's form: the first key, and an end that is not included. An empty end means one key, and the
/// end <c>\0</c> means all keys from the first one on.
/// </summary>
/// <param name="Key">The first key.</param>
/// <param name="End">The end of the range, which is not included; empty for one key.</param>
/// <example><code>var range = KeyRange.Prefix("users/"); // from users/ to users0</code>
/// </example>
public readonly record struct KeyRange(EtcdBytes Key, EtcdBytes End)
{
    /// <summary>All keys.</summary>
    public static KeyRange All { get; } = new(EtcdBytes.Zero, EtcdBytes.Zero);

    /// <summary>One key.</summary>
    public static KeyRange Single(EtcdBytes key) => new(key, EtcdBytes.Empty);

    /// <summary>The keys that start with a prefix; all keys if the prefix is empty.</summary>
    public static KeyRange Prefix(EtcdBytes prefix) => prefix.IsEmpty ? All : new KeyRange(prefix, PrefixEnd(prefix));

    /// <summary>A key and all keys after it; all keys if the key is empty.</summary>
    public static KeyRange From(EtcdBytes key) => new(key.IsEmpty ? EtcdBytes.Zero : key, EtcdBytes.Zero);

    /// <summary>
    /// Returns the first key after all keys with a prefix, by incrementing the last byte that is not 0xff: <c>ab</c>
    /// returns <c>ac</c>, and <c>a\xff</c> returns <c>b</c>. For <c>\xff</c> there is no such key, and the result is
    /// <c>\0</c>, which means "no end".
    /// </summary>
    public static EtcdBytes PrefixEnd(EtcdBytes prefix)
    {
        var end = prefix.Bytes.ToByteArray();
        for (var i = end.Length - 1; i >= 0; i--)
        {
            if (end[i] < 0xff)
            {
                end[i]++;
                return end[..(i + 1)];
            }
        }

        return EtcdBytes.Zero;
    }
}
