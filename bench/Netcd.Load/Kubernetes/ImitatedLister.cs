using System.Diagnostics;
using Google.Protobuf;
using Netcd.Load.Polling;

namespace Netcd.Load.Kubernetes;

/// <summary>Lists and counts the objects of one resource, and compares the answers with its table.</summary>
/// <param name="storage">Makes the calls.</param>
/// <param name="connection">The resource's connection.</param>
/// <param name="codec">The resource's keys.</param>
/// <param name="table">The acknowledged writes.</param>
/// <param name="settle">Waits until the writes that have begun are in the table.</param>
internal sealed class ImitatedLister(
    ImitatedStorage storage, PolledGoConnection connection, ObjectCodec codec, ObjectTable table, Func<Task> settle)
{
    private const int PageKeys = 500;

    // When the lists that are in progress began.
    private readonly List<long> _running = [];
    private TimeSpan _longest;

    /// <summary>The longest time of a list so far, with its repetitions. That list may still be in progress.</summary>
    public TimeSpan Longest =>
        _running is [var oldest, ..] && Stopwatch.GetElapsedTime(oldest) is var time && time > _longest
            ? time
            : _longest;

    /// <summary>Whether a list is in progress that began before a timestamp.</summary>
    public bool IsListingSince(long timestamp) => _running is [var oldest, ..] && oldest < timestamp;

    public void ResetLongest() => _longest = default;

    public async Task CountAsync()
    {
        var request = ImitatedStorage.Below(codec.Prefix);
        request.CountOnly = true;
        var answer = await storage.RangeAsync(connection, request, codec);
        await settle();
        Check(answer.Revision < table.OldestRevision || answer.Count == table.CountAt(0, answer.Revision), "a count");
    }

    /// <summary>
    /// Reads all objects in pages, at the revision of the first page, and returns that revision. If it is compacted
    /// meanwhile, the list begins again, as an API server's does.
    /// </summary>
    public async Task<long> ListAsync(CancellationToken stop = default)
    {
        var began = storage.Now;
        _running.Add(began);
        long? revision;
        while ((revision = await TryListAsync(stop)) is null && !stop.IsCancellationRequested)
        {
            storage.RepeatedLists++;
        }

        _longest = Longest;
        _running.Remove(began);
        return revision ?? 0;
    }

    private async Task<long?> TryListAsync(CancellationToken stop)
    {
        var request = ImitatedStorage.Below(codec.Prefix);
        request.Limit = PageKeys;
        var page = await storage.RangeAsync(connection, request, codec);
        request.Revision = page.Revision;
        await settle();
        var next = 0;
        for (var left = table.CountAt(0, request.Revision); ; left -= PageKeys)
        {
            // The table forgets a revision as soon as its compaction is requested, so this page cannot be checked.
            if (request.Revision < table.OldestRevision || stop.IsCancellationRequested)
            {
                return null;
            }

            Check(page.Count == left && page.HasMore == (left > PageKeys), "the count of a page");
            Check(page.Objects.Count == Math.Min(left, PageKeys), "the length of a page");
            next = CheckObjects(page, next, request.Revision);
            if (!page.HasMore)
            {
                return request.Revision;
            }

            request.Key = ByteString.CopyFrom([.. codec.Key(page.Objects[^1].Number, page.Objects[^1].Name).Span, 0]);
            try
            {
                page = await storage.RangeAsync(connection, request, codec);
            }
            catch (CallFailedException problem) when (problem.IsCompacted)
            {
                Check(request.Revision < storage.CompactedRevision, "the error \"compacted\"");
                return null;
            }
        }
    }

    // Returns the number after the page's last object.
    private int CheckObjects(ObjectPage page, int next, long revision)
    {
        foreach (var found in page.Objects)
        {
            var expected = default(ObjectState);
            while (!expected.Exists && next < table.Length)
            {
                expected = table.At(next++, revision);
            }

            Check(found == expected, "an object of a page");
        }

        return next;
    }

    private void Check(bool condition, string subject)
    {
        if (!condition)
        {
            throw new LoadException($"{codec.Prefix}: {subject} is wrong");
        }
    }
}
