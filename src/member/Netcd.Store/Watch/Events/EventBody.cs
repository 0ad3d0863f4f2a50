using Netcd.Base.Buffers;

namespace Netcd.Store.Watch.Events;

/// <summary>The events of one response, which <see cref="EventBodies"/> has encoded.</summary>
internal struct EventBody
{
    /// <summary>The event of the group at which the body begins.</summary>
    public int First;

    /// <summary>The event of the group at which the next body begins.</summary>
    public int End;

    /// <summary>Number of events that pass the filters.</summary>
    public int Count;

    /// <summary>The limit for one message with which the body was made.</summary>
    public int BytesMax;

    /// <summary>The events; null if there are none, or if they exceed the limit.</summary>
    public SharedBytes? Whole;

    /// <summary>The events in several messages, if they exceed the limit and the watcher accepts fragments.</summary>
    public List<SharedBytes>? Fragments;

    public readonly void Release()
    {
        Whole?.Release();
        Fragments?.ForEach(static fragment => fragment.Release());
    }
}
