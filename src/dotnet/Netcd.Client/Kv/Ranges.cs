namespace Netcd.Client;

/// <summary>Converts the three ways to select more than one key (prefix, from a key, range end) to a range.</summary>
internal static class Ranges
{
    public static KeyRange Of(EtcdBytes key, bool isPrefix, bool isFromKey, EtcdBytes end)
    {
        var ways = (isPrefix ? 1 : 0) + (isFromKey ? 1 : 0) + (end.IsEmpty ? 0 : 1);
        if (ways > 1)
        {
            throw new ArgumentException(
                "only one of IsPrefix, IsFromKey and RangeEnd can be set", nameof(isPrefix));
        }

        return isPrefix ? KeyRange.Prefix(key)
            : isFromKey ? KeyRange.From(key)
            : new KeyRange(key, end);
    }
}
