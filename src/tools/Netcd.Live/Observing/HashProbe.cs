using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Live.Observing;

/// <summary>Asks several members for the hash of their keys at one revision.</summary>
internal sealed class HashProbe(Examination examination)
{
    // Go's etcd applies no writes while it hashes. A store of this size takes it about 0.15 s.
    private const long PausingBytesMax = 100_000_000;

    // netcd goes on serving, so only the deadline limits it.
    private const long NetcdBytesMax = 500_000_000;

    private const long ReadBytesMax = 32_000_000;

    private long? _revision;

    /// <summary>
    /// Asks the members that were not asked yet. It can be called again when late ones have answered.
    /// </summary>
    public async Task RunAsync(IReadOnlyList<(EndpointObserver Observer, StatusSample Status)> members)
    {
        // A hash also reads every page. netcd reports damage, but Go's etcd would exit, so alone it is not asked.
        if (members.Count == 0 || (members is [var (only, _)] && !IsAloneNetcd(only.Seen)))
        {
            return;
        }

        var bytes = members.Max(static one => one.Status.InUseBytes);
        var revision = _revision ??= members.Min(static one => one.Status.Revision);
        var pauses = bytes > PausingBytesMax && !members.All(static one => IsNetcd(one.Observer.Seen));
        async Task HashAsync(EndpointObserver member) => (member.Seen.Hash, member.Seen.HashFailure) =
            (pauses || bytes > NetcdBytesMax) && !examination.Options.HashesLargeStores
                ? (null, new ProbeFailure(
                    FailureKind.TooCostly,
                    $"the store has {Phrases.Bytes(bytes)}{(pauses ? ", and Go's etcd pauses while it hashes" : "")}"))
                : await AskAsync(member.Line, revision, examination.Clock.Deadline);

        // The pauses must not become a part of the sample, and only one member pauses at a time.
        if (pauses && examination.Options.HashesLargeStores)
        {
            await Task.WhenAll(members.Select(static one => one.Observer.Run));
        }

        var unasked = members
            .Where(static one => one.Observer.Seen is { Hash: null, Checksum: null, HashFailure: null })
            .ToLookup(static one => one.Status.IsLearner);
        foreach (var turn in unasked[false].Chunk(pauses ? 1 : members.Count))
        {
            await Task.WhenAll(turn.Select(one => HashAsync(one.Observer)));
        }

        if (unasked[true].Any())
        {
            var voter = members.Select(static one => one.Observer).FirstOrDefault(one => one.Seen.Hash is not null);
            await CompareLearnersAsync([.. unasked[true].Select(static one => one.Observer)], voter, bytes, revision);
        }
    }

    private async Task CompareLearnersAsync(
        List<EndpointObserver> learners, EndpointObserver? voter, long bytes, long revision)
    {
        if (bytes > ReadBytesMax && !examination.Options.HashesLargeStores)
        {
            learners.ForEach(one => one.Seen.HashFailure = new ProbeFailure(
                FailureKind.TooCostly, $"the store has {Phrases.Bytes(bytes)}, and a learner must send all of it"));
        }
        else if (voter is not null)
        {
            var deadline = examination.Clock.Deadline;
            var expected = ChecksumProbe.RunAsync(voter.Line, revision, deadline);
            await Task.WhenAll(learners.Select(async one => (one.Seen.Checksum, one.Seen.HashFailure) =
                await ChecksumProbe.RunAsync(one.Line, revision, deadline)));
            voter.Seen.Checksum = (await expected).Checksum;
        }
    }

    private static bool IsAloneNetcd(EndpointObservation seen) => seen.MemberLists is [[_], ..] && IsNetcd(seen);

    private static bool IsNetcd(EndpointObservation seen) =>
        seen.Metrics is [var page, ..] && page.Series(MetricNames.LoopSteps).Any();

    private static async Task<(HashSample? Hash, ProbeFailure? Failure)> AskAsync(
        MemberLine line, long revision, CancellationToken deadline)
    {
        var (answer, failure) = await line.AskAsync(
            (client, token) => client.Maintenance.HashKvAsync(null, revision, token), deadline);
        if (answer is not null)
        {
            var hashed = revision > 0 ? revision : answer.Header?.Revision ?? 0;
            return (new HashSample(hashed, answer.CompactRevision, answer.Hash), null);
        }

        // An idle store may be compacted at its last revision. Revision 0 asks for the last one, which always works.
        return revision > 0 && failure?.Text.Contains("compacted", StringComparison.Ordinal) == true
            ? await AskAsync(line, 0, deadline)
            : (null, failure);
    }
}
