namespace Netcd.Bbolt;

/// <summary>Keys that the caller may compute on demand, so that they need not all be in memory.</summary>
public interface IKeyList
{
    /// <summary>Number of keys.</summary>
    int Count { get; }

    /// <summary>Returns a key, which is valid until the next call.</summary>
    ReadOnlySpan<byte> KeyAt(int index);

    /// <summary>Called by <see cref="BboltWriteBucket.Delete(IKeyList)"/> for each key that existed.</summary>
    void Deleted(int index, ReadOnlySpan<byte> value);
}
