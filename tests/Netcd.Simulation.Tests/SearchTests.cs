using System.Text.RegularExpressions;
using Netcd.Simulation.Planted;

namespace Netcd.Simulation.Tests;

/// <summary><c>tools/simulate --search</c>. Only a test that ignores failed seeds may let it choose its own.</summary>
public sealed class SearchTests
{
    [Fact]
    public async Task A_search_passes_if_it_finds_only_its_canary()
    {
        var search = (await SimulatorOutput.RunPlantedAsync("--search=1h --seeds=1..12")).With(0);

        Assert.Contains($"the canary {Plant.AnswerBeforeSync} was found by the check", search.Text, StringComparison.Ordinal);
        Assert.Equal((12, 0), (search.Count("seeds"), search.Count("failed")));
    }

    [Fact]
    public async Task Each_search_takes_new_seeds_and_ends_when_its_time_is_up()
    {
        var searches = new[] { await SimulatorOutput.RunPlantedAsync("--search=1us --members=1"), await SimulatorOutput.RunPlantedAsync("--search=1ms --members=1") };

        var firsts = searches.Select(search => long.Parse(Regex.Match(search.Text, @"^searching from seed (\d+) ").Groups[1].Value)).ToList();
        Assert.NotEqual(firsts[0], firsts[1]);
        Assert.All(firsts, first => Assert.InRange(first, 1L << 32, 1L << 48));
        Assert.All(searches, search => Assert.InRange(search.Count("seeds"), 1, Environment.ProcessorCount));
    }

    [Fact]
    public async Task A_search_that_misses_its_canary_fails()
    {
        // A lone member has no former leader.
        var search = (await SimulatorOutput.RunPlantedAsync($"--search=1h --seeds=1..2 --members=1 --canary={Plant.FormerLeaderConfirmsRead}")).With(1);

        Assert.Contains("was NOT found", search.Text, StringComparison.Ordinal);
        Assert.Equal(0, search.Count("failed"));
    }

    [Fact]
    public async Task Failures_are_grouped_by_their_check_with_a_command_that_repeats_each()
    {
        var search = (await SimulatorOutput.RunPlantedAsync($"--search=1h --seeds=1..8 --members=1 --plant={Plant.AnswerBeforeSync}")).With(1);

        var groups = Regex.Matches(search.Text, "== (?<count>\\d+) failed the check (?<check>\".*\")\n(   seed .*\n)+   repeat it with: tools/simulate (?<arguments>.*)\n");
        Assert.InRange(groups.Count, 1, search.Count("failed") - 1);
        Assert.Equal(search.Count("failed"), groups.Sum(group => long.Parse(group.Groups["count"].Value)));
        Assert.Distinct(groups.Select(group => group.Groups["check"].Value));
        foreach (var group in groups.Select(match => match.Groups))
        {
            var again = (await SimulatorOutput.RunPlantedAsync(group["arguments"].Value)).With(1);
            Assert.Contains($"failed the check {group["check"].Value}", again.Text, StringComparison.Ordinal);
        }

        // These seeds fail without the canary too, and count although they lie beyond the range.
        Assert.InRange(search.Count("failed"), 9, search.Count("seeds"));
        Assert.Contains("was NOT found", search.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_search_goes_on_after_a_seed_has_ended_its_process()
    {
        var search = (await SimulatorOutput.RunPlantedAsync("--search=1h --seeds=1..12 --jobs=1", cpuSecondsMax: 3)).With(1);

        Assert.Matches("== \\d+ failed the check \"process\"\n   seed \\d+: .*hung or ended its process", search.Text);
        Assert.Equal(12, search.Count("seeds"));
    }

    [Fact]
    public async Task A_search_names_the_seed_that_has_ended_the_process_of_its_canary()
    {
        var arguments = $"--search=1h --seeds=1..1 --members=1 --canary={Plant.FormerLeaderConfirmsRead}";

        var search = (await SimulatorOutput.RunPlantedAsync(arguments, cpuSecondsMax: 2)).With(1);

        Assert.Matches("while the canary was sought, seed \\d+ hung or ended its process", search.Text);
    }
}
