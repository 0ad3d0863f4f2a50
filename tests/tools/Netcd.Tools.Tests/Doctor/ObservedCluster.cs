using System.Globalization;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.TestKit;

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

    private ObservedCluster(Observations observations) => Observations = observations;

    public static byte[] SavedFile => File.ReadAllBytes(Fixtures.Path("doctor/observations-1-etcd.json"));

    public Observations Observations { get; }

    public EndpointObservation this[int member] => Observations.Endpoints[member - 1];

    public static ListedMember Listed(int n) =>
        new($"a{n}", $"m{n}", [$"https://10.0.0.{n}:2380"], [$"https://10.0.0.{n}:2379"], IsLearner: false);

    /// <summary>Returns what was saved of three real members, in the order of their names.</summary>
    public static ObservedCluster Saved()
    {
        var observations = ObservationFile.Read(SavedFile);
        observations.Endpoints = [.. observations.Endpoints.OrderBy(one => one.Endpoint[^5..], StringComparer.Ordinal)];
        observations.PeerPorts = [.. observations.PeerPorts.OrderBy(one => one.Url, StringComparer.Ordinal)];
        return new ObservedCluster(observations);
    }

    /// <summary>Sets a series on the first page and on the last.</summary>
    public void SetMetric(int member, string series, double first, double? last = null) => this[member].Metrics =
    [
        .. this[member].Metrics.Select((page, index) => page with
        {
            Values = new Dictionary<string, double>(page.Values, StringComparer.Ordinal)
            {
                [series] = index == 0 ? first : last ?? first,
            },
        }),
    ];

    /// <summary>Replaces the histogram of syncs: those before the sample, and those in it.</summary>
    public void SetSyncs(int member, (int Count, double Seconds) before, (int Count, double Seconds) during)
    {
        SetMetric(member, MetricNames.Syncs + "_count", before.Count, before.Count + during.Count);
        var sum = before.Count * before.Seconds;
        SetMetric(member, MetricNames.Syncs + "_sum", sum, sum + (during.Count * during.Seconds));
        foreach (var bound in Enumerable.Range(0, 14).Select(step => 0.001 * (1 << step)))
        {
            var old = before.Seconds <= bound ? before.Count : 0;
            var series = string.Create(CultureInfo.InvariantCulture, $"{MetricNames.Syncs}_bucket{{le=\"{bound}\"}}");
            Assert.Contains(series, this[member].Metrics[0].Values.Keys);
            SetMetric(member, series, old, old + (during.Seconds <= bound ? during.Count : 0));
        }
    }

    public void SetUptime(double seconds) => Array.ForEach(
        [1, 2, 3], member => SetMetric(member, MetricNames.ProcessStart, Observations.Time.ToUnixTimeSeconds() - seconds));

    /// <summary>Returns the rules that were broken; a note is written in parentheses.</summary>
    public string Broken() =>
        string.Join(' ', Judge().Findings.Select(one => one.Rule).Concat(Judge().Notes.Select(one => $"({one.Rule})")));

    public void Fail(int member, ProbeFailure? failure = null) => Observations.Endpoints =
    [
        .. Observations.Endpoints.Select(one => one != this[member]
            ? one
            : new EndpointObservation { Endpoint = one.Endpoint, IsGiven = one.IsGiven, Failure = failure ?? Silence }),
    ];

    /// <summary>Gives a member a report on itself, with errors about the members of these numbers.</summary>
    public MemberReport Report(int member, string state, string reason = "", params (int Peer, string Text)[] errors) =>
        this[member].Report = new MemberReport(state, reason)
        {
            MemberId = IdOf(member),
            ClusterId = Observations.Endpoints.SelectMany(one => one.Statuses).FirstOrDefault()?.ClusterId ?? "c1",
            HasLeader = state is "serving" or "quarantined",
            FreeBytes = 1_000_000_000,
            PeerErrors = [.. errors.Select(one => new MemberError(one.Text, IdOf(one.Peer)))],
        };

    public string IdOf(int member) => Observations.Endpoints.SelectMany(one => one.MemberLists).SelectMany(list => list)
        .FirstOrDefault(one => one.Name == $"m{member}")?.Id ?? $"a{member}";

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

    /// <summary>Judges the observations after saving and reading them.</summary>
    public Diagnosis Judge() =>
        ClusterDoctor.Judge(ObservationFile.Read(ObservationFile.Write(Observations)), CommandText.Plain);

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
