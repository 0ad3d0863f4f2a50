using Google.Protobuf;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Leasing;

/// <summary>Makes readers of written keys wait until it is disposed.</summary>
/// <param name="gate">The lock that guards the keys.</param>
/// <param name="all">All holds that are not disposed.</param>
/// <param name="written">The written keys.</param>
internal sealed class WriteHold(Lock gate, HashSet<WriteHold> all, KeyIntervalSet written) : IDisposable
{
    private readonly List<LeasedKey> _held = [];

    public bool Covers(ByteString key) => written.Contains(key);

    /// <summary>Adds a written key that this proxy owns. The caller holds the lock.</summary>
    public void Add(LeasedKey owned)
    {
        owned.BeginWrite();
        _held.Add(owned);
    }

    public void Dispose()
    {
        lock (gate)
        {
            _held.ForEach(static owned => owned.EndWrite());
            _held.Clear();
            all.Remove(this);
        }
    }
}
