using Microsoft.Extensions.Configuration;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Extensions.Configuration;

/// <summary>A copy of the keys under the prefix, without the prefix. One task at a time may use it.</summary>
internal sealed class SettingKeys
{
    // Several keys can name one setting, such as "a/b", "a:b" and "A/B". The last one in this order wins, whatever the
    // order of the writes was, so that all programs agree.
    private readonly SortedDictionary<string, string> _values = new(StringComparer.Ordinal);

    public SettingKeys(RangeResponse list)
    {
        ListRevision = list.Header.Revision;
        foreach (var pair in list.Kvs)
        {
            _values[pair.Key.ToStringUtf8()] = pair.Value.ToStringUtf8();
        }
    }

    public long ListRevision { get; }

    public void Apply(WatchResponse batch)
    {
        foreach (var change in batch.Events)
        {
            if (change.Type == Event.Types.EventType.Delete)
            {
                _values.Remove(change.Kv.Key.ToStringUtf8());
            }
            else
            {
                _values[change.Kv.Key.ToStringUtf8()] = change.Kv.Value.ToStringUtf8();
            }
        }
    }

    public Dictionary<string, string?> ToSettings()
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in _values)
        {
            if (key.Trim('/') is { Length: > 0 } path)
            {
                settings[path.Replace("/", ConfigurationPath.KeyDelimiter, StringComparison.Ordinal)] = value;
            }
        }

        return settings;
    }
}
