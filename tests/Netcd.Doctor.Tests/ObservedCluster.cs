using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Tests;

/// <summary>Observations of a healthy cluster, for a test to make sick. Member 1 leads.</summary>
internal sealed class ObservedCluster
{
    public static readonly DateTimeOffset Now = new(2030, 5, 6, 7, 8, 9, TimeSpan.Zero);
    public static readonly ProbeFailure Silence = new(FailureKind.Silent, "no answer in time");

    public ObservedCluster(int members = 3)
    {
        var list = Enumerable.Range(1, members).Select(Listed).ToList();
        Observations = new Observations
        {
            Time = Now,
            Endpoints =
            [
                .. Enumerable.Range(1, members).Select(n => new EndpointObservation
                {
                    Endpoint = Listed(n).ClientUrls[0],
                    IsGiven = n == 1,
                    Statuses = [Status(n, 0.1), Status(n, 2.1)],
                    MemberLists = [list, list],
                    QuorumReads = new TimedCalls([0.002, 0.001, 0.001]),
                }),
            ],
        };
    }

    public Observations Observations { get; }

    public EndpointObservation this[int member] => Observations.Endpoints[member - 1];

    public static ListedMember Listed(int n) =>
        new($"a{n}", $"m{n}", [$"https://10.0.0.{n}:2380"], [$"https://10.0.0.{n}:2379"], IsLearner: false);

    public void Fail(int member, ProbeFailure? failure = null) => Observations.Endpoints =
    [
        .. Observations.Endpoints.Select(one => one != this[member]
            ? one
            : new EndpointObservation { Endpoint = one.Endpoint, IsGiven = one.IsGiven, Failure = failure ?? Silence }),
    ];

    public void Change(int member, Func<StatusSample, StatusSample> change) =>
        this[member].Statuses = [.. this[member].Statuses.Select(change)];

    public void ChangeAll(Func<StatusSample, StatusSample> change)
    {
        for (var member = 1; member <= Observations.Endpoints.Count; member++)
        {
            Change(member, change);
        }
    }

    public void LoseLeader(int member)
    {
        Change(member, status => status with { HasLeader = false, IsLeader = false });
        this[member].QuorumReads = new TimedCalls([], Silence);
    }

    public void List(params ListedMember[] members)
    {
        foreach (var endpoint in Observations.Endpoints.Where(one => one.MemberLists.Count > 0))
        {
            endpoint.MemberLists = [members, members];
        }
    }

    public Diagnosis Judge() => ClusterDoctor.Judge(Observations, CommandText.Plain);

    /// <summary>Asserts the rules that were broken, in their order, and returns the first finding.</summary>
    public Finding Expect(Severity severity, params string[] rules)
    {
        var diagnosis = Judge();
        Assert.Equal(rules, diagnosis.Findings.Select(finding => finding.Rule));
        Assert.Equal(severity, diagnosis.Severity);
        Assert.Equal(diagnosis.Findings[0].Summary, diagnosis.Verdict);
        Assert.All(diagnosis.Findings, finding => Assert.True(finding is { Evidence.Count: > 0, Next.Count: > 0 }));
        return diagnosis.Findings[0];
    }

    public void ExpectHealthy() => Assert.Empty(Judge().Findings);

    private static StatusSample Status(int n, double at) => new()
    {
        At = at,
        ClusterId = "c1",
        MemberId = $"a{n}",
        Version = "3.5.30",
        HasLeader = true,
        IsLeader = n == 1,
        Term = 2,
        CommittedIndex = 1000,
        AppliedIndex = 1000,
        Revision = 900,
        SizeBytes = 10_000_000,
        InUseBytes = 8_000_000,
    };
}
