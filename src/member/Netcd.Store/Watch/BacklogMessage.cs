using Netcd.Base.Buffers;

namespace Netcd.Store.Watch;

/// <summary>
/// A waiting message. An answer counts in <see cref="WatchStream.Waiting"/>. The revision is that of the first event
/// in its response, or 0.
/// </summary>
internal readonly record struct BacklogMessage(byte[] Head, SharedBytes? Body, bool IsAnswer, long Revision);
