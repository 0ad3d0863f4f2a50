using System.Text.RegularExpressions;
using Netcd.Doctor.Results;
using Netcd.TestKit;

namespace Netcd.Doctor.Tests;

/// <summary>The drills must reach each name in <see cref="RuleNames"/>, so no rule may be missing there.</summary>
public sealed partial class RuleNameTests
{
    // Texts of the rules that look like names.
    private static readonly string[] Words =
    [
        "abstaining", "action", "du", "etcdctl", "joining", "quarantined", "serving", "prefix", "rule",
        "advertise", "advertises", "are", "backups", "ca", "database", "defrag", "do", "doctor", "does", "expired", "file", "has",
        "have", "http", "https", "is", "key", "kind", "lack", "lacks", "learner", "list", "lists", "log", "need", "needs", "next", "quorum",
        "reason", "reclaim", "recover", "refuse", "refuses", "revision", "run", "runs", "salvage", "secret", "serial", "subject", "take", "takes",
        "the", "timedatectl", "voter", "was", "watcher", "were", "write",
    ];

    [Theory]
    [InlineData("Rules Witnesses")]
    [InlineData("Stopped")]
    public void The_list_has_the_names_that_the_rules_use(string folders)
    {
        var isCluster = folders != "Stopped";
        var names = isCluster ? RuleNames.OfClusters : RuleNames.OfDirectories;
        var texts = folders.Split(' ').SelectMany(folder => Directory.GetFiles(Path.Combine(Fixtures.RepositoryRoot, "src", "tools", "Netcd.Doctor", folder)))
            .SelectMany(path => Name().Matches(File.ReadAllText(path))).Select(match => match.Groups["name"].Value).ToHashSet();

        // The cluster's doctor asks for one finding about files, and takes the rule for a full disk from there.
        Assert.Equal("", string.Join(' ', texts.Except(names).Except(Words).Except(isCluster ? ["refused"] : []).Order()));
        Assert.Empty(names.Except(texts).Except(isCluster ? ["disk-full"] : []));
    }

    [GeneratedRegex("(?<!name=)\"(?<name>[a-z][a-z0-9-]*)\"", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Name();
}
