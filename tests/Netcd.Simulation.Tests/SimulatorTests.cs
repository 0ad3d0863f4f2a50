using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Simulation.Planted;
using Netcd.TestKit;

namespace Netcd.Simulation.Tests;

public sealed class SimulatorTests
{
    private static readonly Lazy<Task<SimulatorOutput>> TwelveSeeds = new(static () => SimulatorOutput.RunAsync("--seeds=1..12 --trace", processors: 24));

    [Fact]
    public async Task A_thousand_seeds_pass_every_check()
    {
        var run = (await SimulatorOutput.RunAsync("--seeds=1..1000 --counts")).With(0);

        Assert.Equal(1000, run.Count("seeds"));
        Assert.InRange(run.Count("checked operations"), 900_000, long.MaxValue);
        Assert.InRange(run.Count("crash states"), 1000, long.MaxValue);
        Assert.Matches(@"\b([2-9]\d\d|\d{4,}) starts from a checkpoint\n", run.Text);
        Assert.Matches(@"\b\d{4,} watchers with a token\n", run.Text);
        Assert.Matches(@"\b[1-9]\d* waiters that lose their rights\n", run.Text);
        Assert.Matches(@"\b[1-9]\d* recoveries cut at every step\n", run.Text);
        Assert.Matches(@"\b\d{2,} recoveries beyond the commit index\n", run.Text);
        Assert.All(["recoveries undone", "recovered starts refused", "false claims of a removal", "second foundings refused"], name => Assert.Matches($@"\b\d{{2,}} {name}\n", run.Text));

        Assert.All(
            ["hand-overs because of the disk", "steps with commits that the leader's disk lacks", "steps at the limit of unwritten entries"],
            name => Assert.Matches($@"\b\d{{2,}} {name}\n", run.Text));

        // Such a seed skips the last checks, so it must stay rare.
        Assert.DoesNotMatch(@"\d\d +clusters that wait for a removed voter", run.Text);
    }

    [Fact]
    public async Task Seeds_give_the_same_trace_in_other_processes_and_after_a_campaign_is_resumed()
    {
        using var folder = new TemporaryDirectory();
        var state = $"--state={folder.Path}/state";

        var whole = (await TwelveSeeds.Value).With(0);
        (await SimulatorOutput.RunAsync($"--seeds=1..5 {state}")).With(0);
        var resumed = (await SimulatorOutput.RunAsync($"--seeds=1..12 {state}")).With(0);

        Assert.Equal(whole.Hash, resumed.Hash);
        Assert.Equal(whole.Count("checked operations"), resumed.Count("checked operations"));
        Assert.Equal(["1", "6"], File.ReadLines($"{folder.Path}/state").Select(line => line.Split(':', ',')[1]));
    }

    [Fact]
    public async Task A_campaign_does_not_count_seeds_that_ran_with_other_options()
    {
        using var folder = new TemporaryDirectory();
        var state = $"--state={folder.Path}/state";
        (await SimulatorOutput.RunPlantedAsync($"--seeds=1..2 --members=1 {state}")).With(0);

        var planted = (await SimulatorOutput.RunPlantedAsync($"--seeds=1..2 --members=1 --keep-going --plant={Plant.AnswerBeforeSync} {state}")).With(1);

        Assert.Contains("ran with other code or options", planted.Errors, StringComparison.Ordinal);
        Assert.Equal(2, planted.Count("seeds"));
    }

    [Fact]
    public async Task A_campaign_names_the_seed_that_ends_its_process()
    {
        var run = (await SimulatorOutput.RunAsync("--seeds=1..1000 --jobs=2", cpuSecondsMax: 2)).With(1);

        Assert.Matches(@"seed \d+ hung or ended its process", run.Text);
        Assert.Equal(2, run.Count("failed"));
    }

    [Fact]
    public async Task A_failure_prints_a_trace_and_the_command_that_repeats_it()
    {
        var failed = (await SimulatorOutput.RunPlantedAsync($"--seeds=1..1000 --plant={Plant.IndexCommittedBeforeEntry}")).With(1);
        var lines = failed.Text.Split('\n');
        var command = lines.Single(line => line.StartsWith("repeat it with: tools/simulate ", StringComparison.Ordinal));

        var again = (await SimulatorOutput.RunPlantedAsync(command.Split("tools/simulate ")[1])).With(1);

        Assert.Contains(lines.Single(line => line.Contains(" FAILED ", StringComparison.Ordinal)), again.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("not deterministic", failed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_patches_change_no_run_unless_a_fault_is_planted()
    {
        var released = (await TwelveSeeds.Value).With(0);
        var patched = (await SimulatorOutput.RunPlantedAsync("--seeds=1..12")).With(0);

        Assert.Equal(released.Hash, patched.Hash);
    }

    [Theory]
    [InlineData("--seed=1 --plant=AnswerBeforeSync")]
    [InlineData("--seed=1 --find-plants")]
    [InlineData("--search=1s")]
    public async Task A_simulator_without_the_patches_refuses_to_plant(string arguments) =>
        Assert.Contains("has no planted faults", (await SimulatorOutput.RunAsync(arguments)).With(2).Errors, StringComparison.Ordinal);

    [Fact]
    public void Only_a_test_build_has_planted_faults_small_limits_and_seeded_secrets()
    {
        Plants.Active = Plant.AnswerBeforeSync;
        Knob.Draw = static (_, least, _) => least;
        SeededSecrets.Source = new Prng(1);

        Assert.Null(SeededSecrets.Source);
        Assert.False(Plants.IsOn(Plant.AnswerBeforeSync));
        Assert.Equal(512, Knob.Of(512, least: 1));
    }

    [Theory]
    [InlineData("",                        "no seed")]
    [InlineData("--seeds=5..1",            "the first seed is after the last")]
    [InlineData("--seed=x",                "'x' is not a number")]
    [InlineData("--search=10",             "'10' is not a time")]
    [InlineData("--canary=AnswerBeforeSync", "--canary needs --search")]
    [InlineData("--search=1s --trace",     "--search does not go with")]
    [InlineData("--seed=1 --plant=Cactus", "there is no planted fault 'Cactus'")]
    public async Task A_wrong_argument_is_explained(string arguments, string text) =>
        Assert.Contains(text, (await SimulatorOutput.RunAsync(arguments)).With(2).Errors, StringComparison.Ordinal);
}
