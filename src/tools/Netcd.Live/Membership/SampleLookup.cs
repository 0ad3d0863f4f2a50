using Netcd.Client;
using Netcd.Doctor.Survivors;

namespace Netcd.Live.Membership;

/// <summary>Looks up the writes that were sampled from survivors' files at the members that answer.</summary>
public static class SampleLookup
{
    /// <summary>A pair gets no verdict if the member is behind, has compacted the writes, or denies the read.</summary>
    public static async Task<IReadOnlyList<SampleVerdict>> RunAsync(
        Census census, EtcdClientOptions client, TimeSpan timeout, CancellationToken cancellation)
    {
        await using var links = new MemberLinks(client, timeout, static _ => null);
        var verdicts = await Task.WhenAll(
            from stored in census.Members
            from running in census.Members
            where running.Live is not null && running != stored
            from sample in stored.Stored?.State?.Samples ?? []
            select JudgeAsync(stored, running, sample));
        return [.. verdicts.OfType<SampleVerdict>()];

        async Task<SampleVerdict?> JudgeAsync(MemberFate stored, MemberFate running, KeySample sample)
        {
            try
            {
                var endpoint = running.Endpoint;
                return await links.AskAsync(endpoint, endpoint, one => HasAsync(one, sample, cancellation)) is { } has
                    ? new SampleVerdict(stored.Listed.Id, running.Listed.Id, has)
                    : null;
            }
            catch (Exception problem) when (MemberLinks.IsFailure(problem))
            {
                return null;
            }
        }
    }

    private static async Task<bool?> HasAsync(EtcdClient client, KeySample sample, CancellationToken cancellation)
    {
        try
        {
            return (await ReadAsync(sample.Revision))?.Matches(sample) == true;
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.Compacted))
        {
            // The key tells nothing if it was written or deleted since.
            return await ReadAsync(0) is { } now && now.Revision <= sample.Revision ? now.Matches(sample) : null;
        }

        async Task<KeySample?> ReadAsync(long revision)
        {
            var options = new GetOptions { Revision = revision, IsSerializable = true };
            return await client.Kv.GetAsync(sample.Key, options, cancellation) is { Kvs: [var found] }
                ? KeySample.Of(found.Key.Span, found.ModRevision, found.Value.Span)
                : null;
        }
    }
}
