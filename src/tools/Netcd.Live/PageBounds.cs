using Netcd.Inspect.Reading;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live;

/// <summary>Divides a large span into parts, so that each page ends near its last key.</summary>
/// <remarks>
/// A part is one <see cref="KeyStep"/> long. The distance between the keys of a page gives the step, and it grows while
/// the parts have few keys.
/// <para>
/// A server counts all keys up to the end of each request. The parts leave no gap, and are read at one revision, so a
/// wrong guess of their size only costs time.
/// </para>
/// </remarks>
internal sealed class PageBounds(KeySpan whole)
{
    /// <summary>A server counts this many keys in a few milliseconds.</summary>
    public const int PartKeysMax = 20_000;

    private const int PartKeysMin = PartKeysMax / 8;

    // The step grows by at least these bits, and faster far inside long keys.
    private const int GrowthBits = 2;
    private const int GrowthDivisor = 64;

    private readonly ReadOnlyMemory<byte> _end = whole.End;

    private KeyStep _step;
    private long _readOfPart;
    private long? _left;
    private bool _isLastPart = true;

    /// <summary>The span of the next request.</summary>
    public KeySpan Next { get; private set; } = whole;

    /// <summary>Moves past the page that answered <see cref="Next"/>. Returns false if it was the last one.</summary>
    public bool TryAdvance(RangeResponse page)
    {
        _left = (_left ?? page.Count) - page.Kvs.Count;
        _readOfPart += page.Kvs.Count;
        if (page.More && page.Kvs.Count > 0)
        {
            byte[] start = [.. page.Kvs[^1].Key.Span, 0];
            Next = Next with { Start = start };
            if (page.Count - page.Kvs.Count > PartKeysMax)
            {
                _step = KeyStep.Between(page.Kvs[0].Key.Span, page.Kvs[^1].Key.Span);
                BeginPart(Next);
            }

            return true;
        }

        if (_isLastPart)
        {
            return false;
        }

        _step = _readOfPart < PartKeysMin ? new KeyStep(_step.Bit - GrowthBits - (_step.Bit / GrowthDivisor)) : _step;
        BeginPart(new KeySpan(Next.End, _end));
        return true;
    }

    private void BeginPart(KeySpan rest)
    {
        Next = _left > PartKeysMax ? _step.Limit(rest) : rest;
        (_readOfPart, _isLastPart) = (0, Next.End.Span.SequenceEqual(_end.Span));
    }
}
