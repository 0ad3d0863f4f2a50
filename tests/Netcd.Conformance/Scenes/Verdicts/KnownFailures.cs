using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>The scenes in which netcd is known to be worse than etcd. The file's head describes it.</summary>
internal static class KnownFailures
{
    public const string Path = "tests/Netcd.Conformance/Scenes/known-failures.tsv";

    public static IReadOnlyList<(string Name, Excuse Excuse)> All { get; } = Parse(File.ReadAllText(System.IO.Path.Combine(Fixtures.RepositoryRoot, Path)));

    public static IReadOnlyList<(string Name, Excuse Excuse)> Parse(string text) =>
    [
        .. text.Split('\n').Where(static line => line.Length > 0 && line[0] != '#').Select(static line => line.Split('\t')).Select(static row =>
            (row[0], new Excuse(row[2], [.. row[1].Split(", ").Select(static name => Measure.All.Single(measure => measure.Name == name))]))),
    ];

    /// <summary>Whether a row is about a scene: it names one of its faults, and perhaps its supervisor or its size.</summary>
    public static bool Covers(string name, FaultScene scene) =>
        scene.Faults.Any(fault => name == fault.Name || name == $"{fault.Name}, {scene.Supervisor}" || name == $"{fault.Name}, {scene.Size} members");

    public static IEnumerable<Excuse> Of(FaultScene scene) => All.Where(row => Covers(row.Name, scene)).Select(static row => row.Excuse);
}
