using Netcd.Base.Buffers;

namespace Netcd.Store.Watch;

/// <summary>A waiting message. An answer counts in <see cref="WatchStream.Waiting"/>.</summary>
internal readonly record struct BacklogMessage(byte[] Head, SharedBytes? Body, bool IsAnswer);
