using Netcd.Client;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Asks one endpoint for its state at the start and the end of the sample, and times reads between.</summary>
internal sealed class EndpointObserver(
    string endpoint,
    bool isGiven,
    EtcdClientOptions options,
    ExaminationClock clock,
    Action<IEnumerable<ListedMember>> discover) : IAsyncDisposable
{
    private readonly MemberLine _line = new(endpoint, options);

    public EndpointObservation Seen { get; } = new()
    {
        Endpoint = EndpointText.WithoutCredentials(endpoint),
        IsGiven = isGiven,
    };

    public async Task RunAsync()
    {
        await AskAsync();
        if (Seen.Statuses is not [var status])
        {
            return;
        }

        if (!status.IsLearner)
        {
            Seen.QuorumReads = await CallTimer.RunAsync(clock, ReadAsync);
        }

        await clock.PauseAsync(clock.SampleSeconds - clock.Seconds);
        await AskAsync();
    }

    public ValueTask DisposeAsync() => _line.DisposeAsync();

    private async Task AskAsync()
    {
        var listing = _line.AskAsync(
            (client, token) => client.Cluster.MemberListAsync(isLinearizable: false, token), clock.Deadline);
        var (status, failure) = await _line.AskAsync(
            (client, token) => client.Maintenance.StatusAsync(null, token), clock.Deadline);
        Seen.Failure = failure;
        if (status is not null)
        {
            Seen.Statuses = [.. Seen.Statuses, StatusReader.Read(status, clock.Seconds)];
        }

        if (await listing is ({ } answer, _))
        {
            var members = answer.Members.Select(StatusReader.Read).ToList();
            Seen.MemberLists = [.. Seen.MemberLists, members];
            if (Seen.MemberLists.Count == 1)
            {
                discover(members.Where(member => member.Id != Seen.Statuses.ElementAtOrDefault(0)?.MemberId));
            }
        }
    }

    // A member confirms the quorum before it checks permissions, so a refusal proves the quorum too.
    private async Task<ProbeFailure?> ReadAsync(CancellationToken cancellation)
    {
        var (_, failure) = await _line.AskAsync(
            static (client, token) => client.Kv.GetAsync("health", new GetOptions { CountOnly = true }, token),
            cancellation,
            mayLogIn: false);
        return failure?.Kind == FailureKind.Denied ? null : failure;
    }
}
