using Netcd.Inspect.Keys;

namespace Netcd.WebConsole.Sources;

/// <summary>Passes the hints of the latest listings on to the questions that follow them. Thread safe.</summary>
/// <remarks>
/// A hint is used only once, within a second, for the same source and revision. The listing is then of the hint's
/// revision.
/// </remarks>
internal sealed class FolderHints(TimeProvider time)
{
    private const int HintsMax = 8;

    // Long enough for a page that opens one folder after the other by itself.
    private static readonly TimeSpan KeysAge = TimeSpan.FromSeconds(1);

    // Oldest first. It is its own lock.
    private readonly List<(ConsoleSource Source, long Revision, long Stamp, FolderHint Hint)> _hints = [];

    public void Keep(ConsoleSource source, FolderRequest request, FolderListing listing)
    {
        lock (_hints)
        {
            _hints.AddRange(listing.Hints.Select(hint => (source, request.Revision, time.GetTimestamp(), hint)));
            _hints.RemoveRange(0, Math.Max(0, _hints.Count - HintsMax));
        }
    }

    /// <summary>Returns the hint for a request, and forgets it; null if there is none.</summary>
    public FolderHint? Take(ConsoleSource source, FolderRequest request)
    {
        lock (_hints)
        {
            var found = _hints.FindAll(one => one.Source == source && one.Revision == request.Revision
                && one.Hint.Prefix.Span.SequenceEqual(request.Prefix.Span)
                && one.Hint.From.Span.SequenceEqual(request.From.Span));
            _hints.RemoveAll(found.Contains);
            return found.FindLast(one => !one.Hint.HasKeys || time.GetElapsedTime(one.Stamp) < KeysAge).Hint;
        }
    }
}
