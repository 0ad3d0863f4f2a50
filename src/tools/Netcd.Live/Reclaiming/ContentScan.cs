using System.Text;
using Netcd.Doctor.Results;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Past;
using Netcd.Inspect.Reading;

namespace Netcd.Live.Reclaiming;

/// <summary>Finds out what fills a store, within a time limit, by reading from one member.</summary>
internal sealed class ContentScan(MemberLinks links, MemberSpace member, ReclaimOptions options)
{
    public const string OutOfTime = "the time limit was reached";

    // Two levels separate the resources of Kubernetes: /registry/pods/.
    private const int Depth = 2;
    private const int FoldersMax = 5;

    // For every 1,000 revisions of a watch, Go etcd loads all later ones into memory, and blocks writes meanwhile.
    private const long GoRevisionsMax = 10_000;
    private const long GoBytesMax = 64_000_000;

    private StoreContents _found = new();
    private string? _warning;

    public async Task<StoreContents> RunAsync(CancellationToken cancellation)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var reader = await ClusterReader.ConnectAsync(
            links.OptionsOf(member.Endpoint),
            new ClusterReaderOptions { Timeout = options.Timeout, Warn = text => _warning = text });
        try
        {
            var state = await reader.GetStateAsync(cancellation);
            _found = _found with { CompactRevision = state.CompactRevision };
            if (options.ScanTimeout <= TimeSpan.Zero)
            {
                return _found with { Gap = "The keys were not read: the scan is turned off." };
            }

            deadline.CancelAfter(options.ScanTimeout);
            await ReadKeysAsync(new ScanReader(reader, state, deadline.Token), cancellation);
            await (_found.HasAllKeys ? ReadHistoryAsync(reader, state, deadline.Token) : Task.CompletedTask);
            return _found;
        }
        catch (Exception problem) when (problem is StoreReadException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return _found with
            {
                Gap = $"The {(_found.HasAllKeys ? "history was" : "keys were")} not read: "
                    + $"{(problem is StoreReadException ? problem.Message : OutOfTime)}.",
            };
        }
    }

    private async Task ReadKeysAsync(ScanReader reader, CancellationToken cancellation)
    {
        var sizes = await KeySizes.ReadAsync(reader, default, Depth, cancellation);
        _found = _found with
        {
            HasAllKeys = reader.Failure is null,
            Keys = sizes.Total.Keys,
            LiveBytes = sizes.Total.Bytes,
            Folders =
                [.. sizes.Folders.Take(FoldersMax).Select(row => new FolderSpace(row.Path, row.Keys, row.Bytes, null))],
            Rewritten = reader.Rewritten,
            Gap = reader.Failure is not { } failure ? null
                : sizes.Total.Keys == 0 ? $"The keys were not read: {failure}."
                : $"The scan ended after {Phrases.Count(sizes.Total.Keys, "key")}, before the history: {failure}.",
        };
    }

    private async Task ReadHistoryAsync(ClusterReader reader, StoreSummary state, CancellationToken deadline)
    {
        var revisions = state.Revision - Math.Max(state.CompactRevision, 1);
        if (revisions <= 0)
        {
            _found = _found with { OldRevisions = 0, OldBytes = 0 };
            return;
        }

        if ((revisions > GoRevisionsMax || member.InUseBytes > GoBytesMax)
            && !(await links.MetricsAsync(member.Endpoint, member.Id, deadline))
                .Contains("\nnetcd_", StringComparison.Ordinal))
        {
            _found = _found with
            {
                Gap = $"The history of {Phrases.Count(revisions, "revision")} was not read, because etcd would load it "
                    + "into memory and delay other requests.",
            };
            return;
        }

        var past = await PastSizes.ReadAsync(reader, default, Depth, deadline);
        _found = _warning is not null ? throw new StoreReadException(_warning) : _found with
        {
            OldRevisions = past.Total.OldRevisions + past.Total.Deleted,
            OldBytes = past.Total.OldBytes,
            Folders =
            [
                .. past.Folders.Take(FoldersMax).Select(static row =>
                    new FolderSpace(Encoding.Latin1.GetBytes(row.Name), row.Keys, row.Bytes, row.OldBytes)),
            ],
        };
    }
}
