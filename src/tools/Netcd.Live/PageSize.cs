using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live;

/// <summary>
/// How many keys to ask for at once. Each page costs a round trip and a count (see <see cref="PageBounds"/>), so pages
/// should be large, but not so large that a few big values fill the memory.
/// </summary>
internal sealed class PageSize(bool withValues, bool isSmall = false)
{
    /// <summary>The receive limit for a page with several values.</summary>
    public const int BytesMax = 32 << 20;

    private const int KeysMax = 10_000;
    private const int KeysWithValuesMax = 4_000;
    private const int FirstKeysWithValues = 250;
    private const int SmallKeysMax = 2_000;
    private const int FirstSmallKeys = 4;
    private const int SmallBytesMax = 8 << 20;
    private const int BytesWanted = 4 << 20;
    private const int GrowthMax = 4;
    private const int PartsOfFailedPage = 16;

    // Pages stay small until the keys of the last failed page have been read.
    private int _failedKeysLeft;
    private int _smallKeysMax;

    public int Keys { get; private set; } =
        withValues ? (isSmall ? FirstSmallKeys : FirstKeysWithValues) : (isSmall ? SmallKeysMax : KeysMax);

    /// <summary>Chooses the size of the next page based on the last one.</summary>
    public void Learn(RangeResponse page)
    {
        if (withValues && page.Kvs.Count > 0)
        {
            var wanted = isSmall ? BytesWanted / 4 : BytesWanted;
            var fitting = (long)page.Kvs.Count * wanted / Math.Max(page.CalculateSize(), 1);
            _failedKeysLeft = Math.Max(_failedKeysLeft - page.Kvs.Count, 0);
            var keysMax = _failedKeysLeft > 0 ? _smallKeysMax : isSmall ? SmallKeysMax : KeysWithValuesMax;
            var grown = Math.Max(Keys, page.Kvs.Count * GrowthMax);
            Keys = (int)Math.Clamp(fitting, 1, Math.Min(keysMax, grown));
        }
    }

    public static int BytesMaxOf(bool isSmall) => isSmall ? SmallBytesMax : BytesMax;

    /// <summary>Whether the size of a page can cause this error.</summary>
    public static bool CanCause(StatusCode code) => code is StatusCode.ResourceExhausted or StatusCode.DeadlineExceeded;

    /// <summary>Goes back to one key after a page has failed, so a dead server costs only one more attempt.</summary>
    public void Shrink()
    {
        _failedKeysLeft = Keys;
        _smallKeysMax = Math.Max(Keys / PartsOfFailedPage, 1);
        Keys = 1;
    }
}
