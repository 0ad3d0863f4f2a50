using System.Numerics;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Grpc.Wire;

namespace Netcd.Grpc.Server.Calls;

/// <summary>
/// The outgoing messages of a streaming call. The queue has a size limit, and its messages are read as one sequence of
/// framed bytes. Any thread may write, but only one at a time may read.
/// </summary>
/// <remarks>
/// The prefixes and heads of all messages follow each other in one array. A shared body is stored by reference, so that
/// an event for a thousand watchers is in memory only once. Consecutive messages with the same body share one item and
/// one reference. An empty queue holds no array.
/// </remarks>
internal sealed class StreamQueue(int bytesMax)
{
    private const int PrefixBytes = MessagePrefix.Bytes;
    private const int ItemsMin = 16;

    // Guards all fields. Held only briefly, and never while calling other code.
    private readonly Lock _gate = new();

    private readonly ByteQueue _heads = new();

    // Ring buffer of items, from the pool. Its length is a power of two.
    private Item[] _items = [];
    private int _first;
    private int _count;

    // Invariant: the sum of the messages' lengths, minus _taken.
    private long _bytes;

    // Number of bytes of the first message that have already been read.
    private int _taken;

    private bool _wasRefused;
    private bool _isClosed;
    private Status? _end;

    /// <summary>The status with which the call ends once the queue is empty; null while the call continues.</summary>
    public Status? End
    {
        get
        {
            lock (_gate)
            {
                return _end;
            }
        }
    }

    /// <summary>Whether a writer that was turned away may try again. Returns true once for each time.</summary>
    public bool TakeWritable()
    {
        lock (_gate)
        {
            // Wait until the queue is half empty, so that a slow reader wakes the writer once for many messages.
            if (!_wasRefused || _isClosed || _end is not null || _bytes > bytesMax / 2)
            {
                return false;
            }

            _wasRefused = false;
            return true;
        }
    }

    /// <inheritdoc cref="StreamOut.TryWrite(ReadOnlySpan{byte}, SharedBytes?)"/>
    public bool TryAdd(ReadOnlySpan<byte> head, SharedBytes? body, bool isCompressed = false)
    {
        var length = head.Length + (body?.Length ?? 0);
        lock (_gate)
        {
            if (_isClosed || _end is not null)
            {
                body?.Release();
                return true;
            }

            if (_count > 0 && _bytes + PrefixBytes + length > bytesMax)
            {
                _wasRefused = true;
                body?.Release();
                return false;
            }

            var prefixed = _heads.Reserve(PrefixBytes + head.Length);
            MessagePrefix.Write(prefixed, length, isCompressed);
            head.CopyTo(prefixed[PrefixBytes..]);
            _heads.Add(PrefixBytes + head.Length);
            Push(PrefixBytes + head.Length, body);
            _bytes += PrefixBytes + length;
            return true;
        }
    }

    /// <summary>Sets the status with which the call ends. Returns false if it was already set.</summary>
    public bool TryEnd(Status status)
    {
        lock (_gate)
        {
            if (_isClosed || _end is not null)
            {
                return false;
            }

            _end = status;
            return true;
        }
    }

    /// <summary>Copies framed bytes to the destination. Returns 0 if there are none.</summary>
    /// <param name="isEmpty">Whether the queue is empty now.</param>
    /// <param name="end">If <paramref name="isEmpty"/> is true: the status to end the call with, or null while it
    /// continues.</param>
    public int Read(Span<byte> destination, out bool isEmpty, out Status? end)
    {
        var written = 0;
        lock (_gate)
        {
            while (_count > 0 && written < destination.Length)
            {
                var room = destination[written..];
                written += _taken == 0 && _items[_first].Length <= room.Length ? ReadWhole(room) : ReadPart(room);
            }

            isEmpty = _count == 0;
            end = isEmpty ? _end : null;
        }

        return written;
    }

    /// <summary>Drops the queued messages and all later ones, because the call has ended.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            while (_count > 0)
            {
                Pop();
            }

            _heads.Take(_heads.Length);
            _bytes = 0;
        }
    }

    // Reads as many whole messages of the first item as there is room for.
    private int ReadWhole(Span<byte> destination)
    {
        var item = _items[_first];
        var messages = Math.Min(item.Messages, destination.Length / item.Length);
        var heads = _heads.Memory.Span;
        ReadOnlySpan<byte> body = item.Body is null ? [] : item.Body.Span;
        for (var i = 0; i < messages; i++)
        {
            var message = destination[(i * item.Length)..];
            heads.Slice(i * item.HeadLength, item.HeadLength).CopyTo(message);
            body.CopyTo(message[item.HeadLength..]);
        }

        _heads.Take(messages * item.HeadLength);
        _bytes -= messages * item.Length;
        Remove(messages);
        return messages * item.Length;
    }

    private int ReadPart(Span<byte> destination)
    {
        ref var item = ref _items[_first];
        var read = 0;
        if (_taken < item.HeadLength)
        {
            read = Math.Min(item.HeadLength - _taken, destination.Length);
            _heads.Memory.Span[..read].CopyTo(destination);
            _heads.Take(read);
        }

        if (item.Body is { } body && _taken + read >= item.HeadLength)
        {
            var start = _taken + read - item.HeadLength;
            var part = body.Span.Slice(start, Math.Min(body.Length - start, destination.Length - read));
            part.CopyTo(destination[read..]);
            read += part.Length;
        }

        _taken += read;
        _bytes -= read;
        Invariant.Check(_bytes >= 0);
        if (_taken == item.Length)
        {
            Remove(messages: 1);
        }

        return read;
    }

    private void Remove(int messages)
    {
        _taken = 0;
        _items[_first].Messages -= messages;
        if (_items[_first].Messages == 0)
        {
            Pop();
        }
    }

    private void Push(int headLength, SharedBytes? body)
    {
        if (_count > 0)
        {
            ref var last = ref _items[(_first + _count - 1) & (_items.Length - 1)];
            if (last.Body == body && last.HeadLength == headLength)
            {
                last.Messages++;
                body?.Release();
                return;
            }
        }

        if (_count == _items.Length)
        {
            var grown = Pool.Rent<Item>(Math.Max(ItemsMin, _count * 2));
            for (var i = 0; i < _count; i++)
            {
                grown[i] = _items[(_first + i) & (_items.Length - 1)];
            }

            Array.Clear(_items);
            ReplaceItems(grown);
        }

        _items[(_first + _count) & (_items.Length - 1)] = new Item(headLength, body);
        _count++;
    }

    private void Pop()
    {
        ref var item = ref _items[_first];
        item.Body?.Release();
        item = default;
        _taken = 0;
        _count--;
        _first = (_first + 1) & (_items.Length - 1);
        if (_count == 0)
        {
            ReplaceItems([]);
        }
    }

    private void ReplaceItems(Item[] items)
    {
        Invariant.Check(items.Length == 0 || BitOperations.IsPow2(items.Length));
        Pool.Return(_items);
        (_items, _first) = (items, 0);
    }

    private struct Item(int headLength, SharedBytes? body)
    {
        public readonly int HeadLength = headLength;
        public readonly SharedBytes? Body = body;

        // The length of each message.
        public readonly int Length = headLength + (body?.Length ?? 0);
        public int Messages = 1;
    }
}
