namespace Netcd.Peer.Connections;

/// <summary>
/// The URLs of one peer. One of them is used until it fails, and then the next one in turn (rafthttp's urlPicker).
/// Thread safe.
/// </summary>
internal sealed class PeerUrlPicker
{
    private PeerUrl[] _urls;
    private int _picked;

    public PeerUrlPicker(IReadOnlyList<string> urls) => _urls = Parse(urls);

    /// <summary>Number of URLs.</summary>
    public int Count => Volatile.Read(ref _urls).Length;

    /// <summary>Returns the URL in use; null if there is no usable one.</summary>
    public PeerUrl? Pick()
    {
        var urls = Volatile.Read(ref _urls);
        return urls.Length == 0 ? null : urls[(int)((uint)Volatile.Read(ref _picked) % (uint)urls.Length)];
    }

    /// <summary>
    /// Switches to the next URL, unless another user of <paramref name="failed"/> has already done so.
    /// </summary>
    public void Failed(PeerUrl? failed)
    {
        var picked = Volatile.Read(ref _picked);
        if (ReferenceEquals(Pick(), failed))
        {
            Interlocked.CompareExchange(ref _picked, picked + 1, picked);
        }
    }

    public void Update(IReadOnlyList<string> urls)
    {
        Volatile.Write(ref _urls, Parse(urls));
        Volatile.Write(ref _picked, 0);
    }

    private static PeerUrl[] Parse(IReadOnlyList<string> urls) =>
        [.. urls.Select(PeerUrl.TryParse).OfType<PeerUrl>()];
}
