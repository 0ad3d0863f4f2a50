using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Trust.Generator;
using Netcd.Conformance.Trust.Probes;

namespace Netcd.Conformance.Trust;

/// <summary>Asks Go etcd and netcd about the PKIs of many seeds.</summary>
/// <param name="keptFolder">Gets a folder with the files of each PKI that has a difference which is not listed.</param>
internal sealed class TrustComparison(string keptFolder)
{
    // Batches are formed among so many seeds.
    private const int SeedsAtOnce = 500;

    private readonly Lock _gate = new();

    public TrustReport Report { get; } = new();

    /// <summary>Gets the results of each PKI, one PKI at a time.</summary>
    public Action<IReadOnlyList<TrustResult>>? Compared { get; set; }

    public Task RunAsync(IEnumerable<int> seeds, int jobs, CancellationToken token) => Parallel.ForEachAsync(
        seeds.Select(PkiGenerator.Make).Chunk(SeedsAtOnce).SelectMany(PkiBatch.Split),
        new ParallelOptions { MaxDegreeOfParallelism = jobs, CancellationToken = token },
        async (pkis, _) =>
        {
            try
            {
                await CompareAsync(pkis);
            }
            catch (Exception problem)
            {
                throw new InvalidOperationException(
                    $"no answer for the seeds {string.Join(',', pkis.Select(pki => pki.Seed))}", problem);
            }
        });

    /// <summary>Describes a PKI and its differences.</summary>
    public string Describe(IReadOnlyList<TrustResult> results) =>
        $"seed {results[0].Pki.Seed}: {results[0].Pki}\n  files: {FolderOf(results[0].Pki)}\n"
        + string.Join('\n', results.Where(result => result.IsFault));

    private string FolderOf(Pki pki) => Path.Combine(keptFolder, $"seed-{pki.Seed}");

    private async Task CompareAsync(Pki[] pkis)
    {
        if (!await TryCompareAsync(pkis))
        {
            await CompareAsync(pkis[..(pkis.Length / 2)]);
            await CompareAsync(pkis[(pkis.Length / 2)..]);
        }
    }

    // Returns false if a program does not start with a shared CA file, because that says nothing about a single PKI.
    private async Task<bool> TryCompareAsync(Pki[] pkis)
    {
        using var batch = new PkiBatch(pkis);
        await using var goServer = new ServerProbe(ServerKind.Go, batch);
        await using var netcdServer = new ServerProbe(ServerKind.Netcd, batch);
        var (goCtl, netcdCtl) = (new EtcdctlProbe(Programs.GoEtcdctl, batch), new EtcdctlProbe(Programs.NetcdCtl, batch));
        var answers = await Task.WhenAll(
            goServer.AskAllAsync(), goCtl.AskAllAsync(), netcdServer.AskAllAsync(), netcdCtl.AskAllAsync());
        if (pkis.Length > 1 && answers.Any(some => some.Values.Any(answer => answer.HasEnded)))
        {
            return false;
        }

        var netcd = answers[2].Concat(answers[3]).ToDictionary();
        var all = answers[0].Concat(answers[1])
            .Select(go => new TrustResult(go.Key.Item1, go.Key.Item2, go.Value, netcd[go.Key]));
        all = await AskGoWithPlainFilesAsync([.. all]);
        var explained = await Task.WhenAll(all.Select(async result => !result.IsFault ? result : result with
        {
            Go = await ExplainAsync(result, result.Go, goServer, goCtl),
            Netcd = await ExplainAsync(result, result.Netcd, netcdServer, netcdCtl),
        }));
        foreach (var results in explained.GroupBy(result => result.Pki, (_, some) => some.ToList()))
        {
            if (results.Exists(result => result.IsFault))
            {
                batch.Keep(results[0].Pki, FolderOf(results[0].Pki));
                await File.WriteAllTextAsync(Path.Combine(FolderOf(results[0].Pki), "difference.txt"), Describe(results));
            }

            lock (_gate)
            {
                Report.Add(results);
                Compared?.Invoke(results);
            }
        }

        return true;
    }

    // A form of a file excuses an acceptance only if Go accepts the same certificates and lists without it.
    private static async Task<TrustResult[]> AskGoWithPlainFilesAsync(TrustResult[] results)
    {
        var accepted = new HashSet<(Pki, TrustQuestion)>();
        foreach (var pki in results.Where(result => result.Outcome == TrustOutcome.AcceptedAlthoughGoRefuses)
            .Select(result => result.Pki).Distinct().Where(pki => ListedDifference.FileForms.Any(form => pki.Has(form.Oddity))))
        {
            pki.IsPlain = true;
            using var batch = new PkiBatch([pki]);
            pki.IsPlain = false;
            await using var server = new ServerProbe(ServerKind.Go, batch);
            var answers = await Task.WhenAll(server.AskAllAsync(), new EtcdctlProbe(Programs.GoEtcdctl, batch).AskAllAsync());
            accepted.UnionWith(answers.SelectMany(some => some).Where(answer => answer.Value.Accepts).Select(answer => answer.Key));
        }

        return [.. results.Select(result => result with { GoAcceptsPlainFiles = accepted.Contains((result.Pki, result.Question)) })];
    }

    private static async Task<TrustAnswer> ExplainAsync(
        TrustResult result, TrustAnswer answer, ServerProbe server, EtcdctlProbe etcdctl)
    {
        if (answer.Accepts || answer.HasEnded)
        {
            return answer;
        }

        var reason = result.Question == TrustQuestion.Etcdctl
            ? await etcdctl.ExplainAsync(result.Pki)
            : await server.ExplainAsync(result.Pki, result.Question);
        return answer with { Detail = $"{answer.Detail} {reason}" };
    }
}
