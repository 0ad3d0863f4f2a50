using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Live.Observing;

/// <summary>Asks several members for the hash of their keys at one revision.</summary>
internal static class HashProbe
{
    // Go's etcd applies no writes while it hashes. A store of this size takes it about a tenth of a second.
    private const long InUseBytesMax = 100_000_000;

    public static async Task RunAsync(
        IReadOnlyList<(EndpointObserver Observer, StatusSample Status)> members, Examination examination)
    {
        if (members.Count < 2)
        {
            return;
        }

        var bytes = members.Max(static one => one.Status.InUseBytes);
        var revision = members.Min(static one => one.Status.Revision);
        await Task.WhenAll(members.Select(async one =>
        {
            var seen = one.Observer.Seen;
            (seen.Hash, seen.HashFailure) = bytes > InUseBytesMax && !examination.Options.HashesLargeStores
                ? (null, new ProbeFailure(FailureKind.TooCostly, $"the store has {Phrases.Bytes(bytes)}"))
                : await AskAsync(one.Observer.Line, revision, examination.Clock.Deadline);
        }));
    }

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
