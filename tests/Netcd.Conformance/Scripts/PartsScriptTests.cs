using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scripts;

/// <summary>What <c>./test --ci</c> and <c>./test --part</c> choose. The steps print their commands instead of running them.</summary>
[Trait(TestGroup.Name, TestGroup.Smoke)]
public sealed class PartsScriptTests : IDisposable
{
    private const int Hour = 3600;
    private const string Programs = "programs --filter=";

    // A time at which it is the turn of part 4, whose only group is "packages".
    private const long Now = 1_799_982_000 + (3 * 3 * Hour) - (1_799_982_000 % (15 * Hour));

    private const string Start = """
        cd "$0"
        peers=. strict=no
        source "$1/tools/checks/groups.sh"
        source "$1/tools/checks/parts.sh"
        run_tests() { echo "$*"; }; check() { echo "$*"; }; logged() { echo "$*"; }; lack() { echo "$*"; }
        in_background() { "$@"; true & }; has() { true; }; has_recent_node() { true; }; has_console_library() { true; }
        console_lacks() { true; }
        steps() { for group in "${all_groups[@]}"; do [[ " ${program_groups[*]} " == *" $group "* ]] || run_groups "$group"; done
          run_program_groups; }
        commit() { mkdir -p "$(dirname "$2")"; echo "${3:-$1}" >> "$2"; git add .
          GIT_COMMITTER_DATE="@$1 +0000" git -c user.name=test -c user.email=test@example.com commit -qm change; }

        """;

    private readonly TemporaryDirectory _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task The_parts_together_have_every_step_and_every_test()
    {
        var all = await RunAsync("chosen=${all_groups[*]}; steps", Fixtures.RepositoryRoot);
        var steps = await RunAsync("for n in $(seq ${#parts[@]}); do chosen=; choose_part $n; steps; done", Fixtures.RepositoryRoot);

        Assert.Empty(all.Where(step => !step.StartsWith(Programs, StringComparison.Ordinal)).Except(steps));

        // Two steps share all projects that they do not name, so a new project needs no step.
        var unit = Assert.Single(steps, step => step.StartsWith("unit --filter=Group!=slow --in-each-project --without", StringComparison.Ordinal));
        Assert.Contains($"slow --filter=Group=slow {unit[unit.IndexOf("--without", StringComparison.Ordinal)..]}", steps);
        Assert.All(
            unit.Split(" --without=")[1..],
            project => Assert.Contains(steps, step => step.EndsWith($" {project}", StringComparison.Ordinal)));

        var filters = steps.Where(step => step.EndsWith(" tests/Netcd.Conformance", StringComparison.Ordinal)).Select(FilterOf).ToList();
        var everything = await ListAsync("FullyQualifiedName~Netcd");
        var reached = new HashSet<string>(StringComparer.Ordinal);
        foreach (var filter in filters)
        {
            var tests = await ListAsync(filter);
            Assert.InRange(tests.Count, 1, everything.Count / 2);
            reached.UnionWith(tests);
        }

        Assert.InRange(everything.Count, 1000, int.MaxValue);
        Assert.Empty(everything.Except(reached));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(12)]
    [InlineData(24)]
    [InlineData(7 * 24)]
    public async Task Five_commits_at_regular_hours_reach_all_parts(int hours)
    {
        var parts = await RunAsync($"git init -q; for n in 1 2 3 4 5; do commit $(({Now} + n * {hours * Hour})) a; choose_for_ci; echo $part; done");

        Assert.Equal(["1", "2", "3", "4", "5"], parts.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("commit $((now - 5 * 3600)) bench/run",                "")]
    [InlineData("commit $((now - 3 * 3600)) bench/run",                " benchmarks")]
    [InlineData("commit $now benchmark/run; commit $now src/console",  "")]
    [InlineData("commit $now 'console/ü ä.ts'",                        " console")]
    [InlineData("commit 1700000000 console/a; git mv console/a moved", " console")]
    [InlineData("commit $now tests/Netcd.Tidy/PlantTests.cs",          " slow")]
    [InlineData("commit $now tests/plants",                            " slow simulation")]
    [InlineData("commit $now tools/crash-states",                      " benchmarks")]
    public async Task Ci_adds_the_groups_whose_folders_have_changed(string change, string added)
    {
        var choice = await RunAsync($"git init -q; now={Now}; {change}; commit $now a; choose_for_ci; print_choice");

        Assert.Equal([$"== part 4 of 5; groups: core lint{added} smoke packages conformance"], choice);
    }

    [Fact]
    public async Task Ci_adds_what_is_not_committed_and_the_classes_that_name_a_changed_file()
    {
        var lines = await RunAsync($"""
            git init -q; tests=tests/Netcd.Conformance/Auth
            commit 1700000000 $tests/UserTests.cs 'class UserTests Helper'; commit 1700000000 $tests/OtherTests.cs 'class OtherTests Helpers'
            commit 1700000000 $tests/../Ctl/ScriptTests.cs; commit {Now} $tests/../Ctl/Scripts/get.txt
            commit {Now} $tests/Helper.cs; echo 'class NewTests' > $tests/NewTests.cs; mkdir docs; touch docs/page.md
            choose_for_ci; print_choice; print_postponed; run_program_groups
            """);

        Assert.Equal(
            """
            == part 4 of 5; groups: core lint smoke packages manual conformance
            == changed classes: Auth.NewTests Auth.UserTests Ctl.ScriptTests
            == postponed, with the command that runs it:
               ./test --part=1   slow, nuget, kubernetes, a fifth of conformance
               ./test --part=2   simulation, a fifth of conformance
               ./test --part=3   console, benchmarks, drills, a fifth of conformance
               ./test --part=5   backups, releases, a fifth of conformance
            """,
            string.Join('\n', lines[..^1]));
        Assert.Contains("&(Part=4|FullyQualifiedName~Netcd.Conformance.Auth.NewTests.|", lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_run_checks_that_the_planted_faults_still_fit_the_product() =>
        Assert.Contains("1m patches of planted faults tests/plants check", await RunAsync("group_lint"));

    [Fact]
    public async Task A_new_rule_of_doctor_must_have_its_drill_at_once() =>
        Assert.Equal(
            ["== part 4 of 5; groups: core lint smoke packages drills conformance"],
            await RunAsync($"git init -q; commit {Now} src/tools/Netcd.Doctor/Results/RuleNames.cs; choose_for_ci; print_choice"));

    [Theory]
    [InlineData("no",  "== Without git, nothing counts as changed, and it is always the turn of part 1.")]
    [InlineData("yes", "refused: --ci --strict needs git and a checkout, to choose the tests")]
    public async Task A_strict_run_does_not_choose_without_git(string strict, string line) =>
        Assert.Equal([line], await RunAsync($"strict={strict}; git() {{ return 127; }}; refuse() {{ echo refused: $1; exit; }}; choose_for_ci"));

    [Fact]
    public async Task The_folders_of_groups_exist_and_so_does_the_class_of_each_file()
    {
        Assert.All(
            await RunAsync("printf '%s\\n' ${own_folders[*]}"),
            folder => Assert.True(Path.Exists(Path.Combine(Fixtures.RepositoryRoot, folder)), folder));

        var root = Path.Combine(Fixtures.RepositoryRoot, "tests");
        Assert.All(
            Directory.GetFiles(Path.Combine(root, "Netcd.Conformance"), "*Tests.cs", SearchOption.AllDirectories),
            file => Assert.NotNull(GetType().Assembly.GetType(Path.GetRelativePath(root, file)[..^3].Replace('/', '.'))));
    }

    private static string FilterOf(string step) => Regex.Match(step, @"--filter=(\S+)").Groups[1].Value;

    private async Task<List<string>> ListAsync(string filter)
    {
        var listed = await ProcessRunner.RunAsync("dotnet", ["test", GetType().Assembly.Location, "--list-tests", "--filter", filter]);
        return [.. listed.Success.Split('\n').Where(line => line.StartsWith("    Netcd.", StringComparison.Ordinal))];
    }

    private async Task<string[]> RunAsync(string script, string? folder = null) =>
        (await ProcessRunner.RunAsync("bash", ["-uc", Start + script, folder ?? _repository.Path, Fixtures.RepositoryRoot]))
            .Success.TrimEnd('\n').Split('\n');
}
