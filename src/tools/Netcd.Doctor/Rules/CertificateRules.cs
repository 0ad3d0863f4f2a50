using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Witnesses;

namespace Netcd.Doctor.Rules;

/// <summary>Certificates that are refused, or that expire.</summary>
internal static class CertificateRules
{
    // The limits of the server's own warning, and of the alert NetcdCertificateExpires.
    private const double NoticeDaysMax = 30;
    private const int LifetimesPerNotice = 5;

    private static readonly Remedy[] Renew =
    [
        new(
            "Renew it under the same file name. Members read it without a restart. With kubeadm, on each machine:",
            "kubeadm certs renew all"),
        new("With the folder of etcdutl init:", "etcdutl certs renew"),
    ];

    private static readonly Remedy[] RenewAuthority =
    [
        new(CertificateFault.RenewAuthority),
        new("With the folder of etcdutl init:", "etcdutl certs rotate-ca"),
    ];

    /// <summary>Whether <see cref="Refused"/> reports the failure, so that no other rule needs to.</summary>
    public static bool Explains(ProbeFailure? failure) =>
        failure?.Kind is FailureKind.ServerCertificate or FailureKind.ClientCertificate;

    public static IEnumerable<RuleResult> Refused(ClusterView cluster) =>
        from seen in cluster.Observations.Endpoints
        where Explains(seen.Failure) && !cluster.Answering.Any(one => IsOtherUrl(one, seen))
        group seen by CertificateFault.Of(seen, cluster.Observations) into same
        select new Finding(
            same.Key.Rule,
            cluster.Answering.Count == 0 ? Severity.Critical : Severity.Warning,
            same.Key.Summary.Replace(
                "{}", Phrases.List(same.Select(static one => one.Endpoint)), StringComparison.Ordinal))
        {
            Evidence =
            [
                .. same.Select(static one => $"{one.Endpoint}: {one.Failure?.Text}."),
                .. same.Select(one => same.Key.IsOwn ? cluster.Observations.OwnCertificate : one.Certificate)
                    .OfType<SeenCertificate>().Select(Describe).Distinct(StringComparer.Ordinal),
            ],
            Consequence = same.Key.IsOwn
                ? "No client with this certificate can connect. The cluster itself may be healthy."
                : "No client with these settings can connect. Open connections work until they end.",
            Next = same.Key.Cure switch
            {
                null => Renew,
                CertificateFault.RenewAuthority => RenewAuthority,
                var cure => [new Remedy(cure)],
            },
        };

    /// <summary>A member without a quorum completes no handshake with clients, so nobody names the reason.</summary>
    public static IEnumerable<RuleResult> BehindSilence(ClusterView cluster)
    {
        var all = cluster.Observations;
        if (cluster.Answering.Count > 0 || all.Endpoints.Any(static one => Explains(one.Failure)))
        {
            yield break;
        }

        var seen = all.PeerPorts.Select(static one => (Certificate: UnlessAutomatic(one.Certificate), Place: one.Url))
            .Append((Certificate: all.OwnCertificate, Place: "--cert")).ToList();
        seen.AddRange(Issuers(all, seen.Select(static one => one.Certificate)));
        var expired = seen
            .SelectMany(one => one.Certificate?.NotAfter < all.Time ? [(one.Certificate, one.Place)] : None).ToList();
        if (expired is [var (_, place), ..])
        {
            yield return new Finding(
                "certificate-expired",
                Severity.Critical,
                $"No member answers, and the certificate of {place} has expired.")
            {
                Evidence = [.. expired.Select(static one => $"{one.Place}: {Describe(one.Certificate)}")],
                Consequence = "Certificates that were issued together expire together. Members with expired ones find "
                    + "no quorum after a restart, and then serve no clients.",
                Next = [.. Renew, .. expired.Exists(static one => one.Certificate.IsAuthority) ? RenewAuthority : []],
            };
        }
    }

    /// <summary>Certificates of peer ports that the other members cannot accept.</summary>
    public static IEnumerable<RuleResult> OfPeers(ClusterView cluster)
    {
        foreach (var member in cluster.Members.Where(one => !one.HasQuorum && !cluster.PeersHear(one)))
        {
            // With --peer-auto-tls, members sign their own certificates and verify none.
            if (member.PeerPort is { Certificate: { } own } port && own.Issuer != own.Subject
                && (cluster.HasQuorum || cluster.HasLostQuorum || cluster.Answering.Count == 0)
                && PeerFault(cluster, member, own) is { } fault)
            {
                yield return new Finding(
                    "peer-certificate",
                    cluster.HasQuorum ? Severity.Warning : Severity.Critical,
                    $"The other members cannot accept the peer certificate of {member}: it {fault}.")
                {
                    Evidence = [$"{port.Url} sends it.", Describe(own), .. WitnessRules.Quotes(cluster, member)],
                    Consequence = "The member cannot take part in the cluster.",
                    Next =
                    [
                        new($"Give {member} a valid --peer-cert-file from the peers' CA, for servers and clients."),
                        Advice.ReadLog(member),
                    ],
                };
            }
        }
    }

    public static IEnumerable<RuleResult> Expiry(ClusterView cluster)
    {
        var now = cluster.Observations.Time;
        var ending = InUse(cluster).Where(one => EndsSoon(one.Certificate, now))
            .GroupBy(static one => (one.Certificate.Subject, Serial: one.Certificate.Serial.TrimStart('0')))
            .Select(static same => (same.First().Certificate, Places: same.Select(static one => one.Place).Distinct()))
            .OrderBy(static one => one.Certificate.NotAfter).ToList();
        if (ending is [var (first, _), ..])
        {
            var left = (first.NotAfter - now).TotalSeconds;
            yield return new Finding(
                left < 0 ? "certificate-expired" : "certificate-expires",
                Severity.Warning,
                left < 0
                    ? $"The certificate {first.Subject} has expired."
                    : $"The certificate {first.Subject} expires in {Phrases.Duration(left)}.")
            {
                Evidence =
                [
                    .. ending.Select(static one => $"{one.Certificate.Subject} is valid until "
                        + $"{Phrases.Time(one.Certificate.NotAfter)}: {Phrases.List(one.Places)}."),
                ],
                Consequence = "After its end, new connections that need it fail. Open ones work until they end.",
                Next =
                [
                    .. ending.Select(static one => one.Certificate.IsAuthority).Distinct()
                        .SelectMany(static isAuthority => isAuthority ? RenewAuthority : Renew),
                ],
            };
        }

        var unseen = cluster.Answering.Where(static one => one.Member.PeerPort?.Certificate is null
            && one.Member.Listed.PeerUrls.Any(static url => url.StartsWith("https:", StringComparison.Ordinal))
            && !one.Pages.Any(static page => page.Series(MetricNames.CertificateExpiry).Any()));
        foreach (var skipped in CoverageRules.Skipped(unseen, "the peer certificate", static _ => "the port sent none"))
        {
            yield return skipped;
        }

        if (cluster.Answering.Any(static one => one.Seen.Certificate is not null))
        {
            yield return new SkippedCheck("the certificates of other clients", "members do not report them");
        }
    }

    private static bool IsOtherUrl(AnsweringMember member, EndpointObservation seen) =>
        !seen.IsGiven && member.Member.Listed.ClientUrls.Contains(seen.Endpoint);

    private static string Describe(SeenCertificate certificate) =>
        $"{certificate.Subject} was issued by {certificate.Issuer}, and is valid from "
        + $"{Phrases.Time(certificate.NotBefore)} until {Phrases.Time(certificate.NotAfter)}.";

    private static string? PeerFault(ClusterView cluster, MemberView member, SeenCertificate own)
    {
        var issuers = cluster.Members.Where(one => one != member && (one.HasQuorum || !cluster.HasQuorum))
            .Select(static one => one.PeerPort?.Certificate).OfType<SeenCertificate>().ToList();
        return own switch
        {
            _ when own.NotAfter < cluster.Observations.Time => "has expired",
            _ when own.NotBefore > cluster.Observations.Time => "is not valid yet",
            { WrongHost: not null } => "does not name the host of its peer URL",
            { IsForServers: false } => "is not for servers",
            _ when issuers.Count > 1 && issuers.TrueForAll(one => CertificateFault.HaveSameIssuer(one, issuers[0]))
                && !CertificateFault.HaveSameIssuer(own, issuers[0]) => "is from another CA than theirs",
            _ => null,
        };
    }

    // Nobody verifies the certificate of --peer-auto-tls, so it works after its end.
    private static SeenCertificate? UnlessAutomatic(SeenCertificate? ofPeer) =>
        ofPeer is { Subject: "O=etcd", Issuer: "O=etcd" } ? null : ofPeer;

    private static bool EndsSoon(SeenCertificate certificate, DateTimeOffset now) =>
        certificate.NotAfter - now is var left && left.TotalDays < NoticeDaysMax
        && left < (certificate.NotAfter - certificate.NotBefore) / LifetimesPerNotice;

    private static List<(SeenCertificate Certificate, string Place)> InUse(ClusterView cluster)
    {
        List<(SeenCertificate? Certificate, string Place)> all = [];
        foreach (var member in cluster.Answering)
        {
            all.Add((member.Seen.Certificate, $"the client port of {member}"));
            all.Add((UnlessAutomatic(member.Member.PeerPort?.Certificate), $"the peer port of {member}"));
            all.AddRange(member.Pages.TakeLast(1).SelectMany(page => InMetrics(page, member)));
        }

        // If nothing answers, the refusal is reported instead. A file of CAs may hold many that nobody needs.
        if (cluster.Answering.Count > 0)
        {
            all.Add((cluster.Observations.OwnCertificate, "--cert"));
            all.AddRange(Issuers(cluster.Observations, all.Select(static one => one.Certificate)));
        }

        return [.. all.SelectMany(static one => one.Certificate is { } known ? [(known, one.Place)] : None)];
    }

    private static List<(SeenCertificate? Certificate, string Place)> Issuers(
        Observations all, IEnumerable<SeenCertificate?> issued) =>
    [
        .. all.Authorities.Where(one => issued.Any(other => other?.Issuer == one.Subject))
            .GroupBy(static one => one.Subject, StringComparer.Ordinal)
            .Select(static renewed => (renewed.MaxBy(static one => one.NotAfter), "--cacert")),
    ];

    private static (SeenCertificate Certificate, string Place)[] None => [];

    private static IEnumerable<(SeenCertificate?, string)> InMetrics(MetricsSample page, AnsweringMember member) =>
        page.Series(MetricNames.CertificateExpiry).Select(one => (
            (SeenCertificate?)new SeenCertificate(
                MetricsSample.Label(one.Key, "subject"),
                MetricsSample.Label(one.Key, "serial"),
                TimeOf(page.Value(MetricNames.CertificateStart + one.Key[MetricNames.CertificateExpiry.Length..]) ?? 0),
                TimeOf(one.Value))
            {
                IsAuthority = MetricsSample.Label(one.Key, "kind") == "ca",
            },
            $"{MetricsSample.Label(one.Key, "file")} of {member}"));

    private static DateTimeOffset TimeOf(double seconds) => DateTimeOffset.FromUnixTimeSeconds(
        (long)Math.Clamp(seconds, 0, DateTimeOffset.MaxValue.ToUnixTimeSeconds()));
}
