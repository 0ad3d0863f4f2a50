namespace Netcd.Recording.Proving;

/// <summary>The cluster cannot continue the timeline. The message says why.</summary>
internal sealed class BrokenHistoryException(string reason) : Exception(reason);
