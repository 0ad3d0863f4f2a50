using Netcd.Simulation.Planted;

namespace Netcd.Simulation.Tests;

/// <summary>A class of its own, so that it runs beside the thousand seeds.</summary>
public sealed class PlantSearchTests
{
    // One for each family of checks. The others take minutes together.
    [Fact]
    public async Task The_general_workload_finds_planted_faults()
    {
        Plant[] plants =
        [
            Plant.AnswerBeforeSync, Plant.OldReadIndexAnswersNewRead, Plant.NegativeLeaseNotRestored, Plant.ProgressOvertakesEvents,
            Plant.FilterSwallowsProposals, Plant.SnapshotBeforeCommit, Plant.OpenWatchChecksOneKey, Plant.WaitingCallEndsTheMember,
            Plant.StaleCheckpointUsed, Plant.AcknowledgementBeforeSync, Plant.LeaderCountsUnsyncedEntry, Plant.HungLeaderStays,
            Plant.QuarantineForgotten, Plant.RecordNotChecked, Plant.MajorityIgnored, Plant.KeysUnderWayNotCounted,
            Plant.FailedSyncTrusted, Plant.ScrubReadsCache, Plant.QuarantineNeverEnds, Plant.UncheckedDataConfirmed,
            Plant.ProbeRepeatsEntries, Plant.StallStopsRenewals, Plant.LeaseClockRunsSlow, Plant.SlowMemberTakesLead,
            Plant.PauseCountsAgainstLeases,
        ];

        var search = (await SimulatorOutput.RunPlantedAsync($"--find-plants={string.Join(',', plants)} --seeds=1..1000")).With(0);

        Assert.Equal($"{plants.Length} of {plants.Length} planted faults found", search.LastLine);
    }
}
