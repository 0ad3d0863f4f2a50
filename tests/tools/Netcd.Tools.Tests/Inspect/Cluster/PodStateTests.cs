using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Tests.Cluster;

public sealed class PodStateTests
{
    [Theory]
    [InlineData("Running 1/1 0", "phase: Running, containerStatuses: [{ready: true, state: {running: {}}}]")]
    [InlineData("Pending 0/1 0", "phase: Pending")]
    [InlineData("Evicted 0/1 0", "phase: Failed, reason: Evicted")]
    [InlineData(
        "CrashLoopBackOff 0/1 7",
        "phase: Running, containerStatuses: [{restartCount: 7, state: {waiting: {reason: CrashLoopBackOff}}}]")]
    [InlineData(
        "Completed 0/1 0",
        "phase: Succeeded, containerStatuses: [{state: {terminated: {exitCode: 0, reason: Completed}}}]")]
    [InlineData("ExitCode:3 0/1 0", "phase: Failed, containerStatuses: [{state: {terminated: {exitCode: 3}}}]")]
    [InlineData(
        "Signal:9 0/1 0", "phase: Failed, containerStatuses: [{state: {terminated: {exitCode: 137, signal: 9}}}]")]
    [InlineData(
        "SchedulingGated 0/1 0",
        "phase: Pending, conditions: [{type: PodScheduled, status: 'False', reason: SchedulingGated}]")]
    public void Status_is_the_phase_or_the_reason_of_a_container(string expected, string status) =>
        Assert.Equal(expected, State("containers: [{name: web}]", status));

    [Theory]
    [InlineData("Running 1/2 0", "{type: Ready, status: 'True'}")]
    [InlineData("NotReady 1/2 0", "{type: Ready, status: 'False'}")]
    public void Pod_with_a_completed_and_a_running_container_depends_on_its_readiness(string expected, string condition) =>
        Assert.Equal(
            expected,
            State(
                "containers: [{name: a}, {name: b}]",
                $"phase: Running, conditions: [{condition}], containerStatuses: "
                + "[{state: {terminated: {exitCode: 0, reason: Completed}}}, {ready: true, state: {running: {}}}]"));

    [Theory]
    [InlineData("Init:0/2 0/1 0", "{name: a, state: {running: {}}}")]
    [InlineData("Init:1/2 0/1 0", "{name: a, state: {terminated: {exitCode: 0}}}, {name: b, state: {running: {}}}")]
    [InlineData("Init:Error 0/1 0", "{name: a, state: {terminated: {exitCode: 1, reason: Error}}}")]
    [InlineData("Init:ExitCode:1 0/1 0", "{name: a, state: {terminated: {exitCode: 1}}}")]
    [InlineData("Init:ErrImagePull 0/1 2", "{name: a, restartCount: 2, state: {waiting: {reason: ErrImagePull}}}")]
    [InlineData("Init:0/2 0/1 0", "{name: a, state: {waiting: {reason: PodInitializing}}}")]
    public void Pod_that_initializes_shows_its_init_container(string expected, string containers) =>
        Assert.Equal(
            expected,
            State(
                "initContainers: [{name: a}, {name: b}], containers: [{name: web}]",
                $"phase: Pending, initContainerStatuses: [{containers}], "
                + "containerStatuses: [{restartCount: 5, state: {waiting: {reason: PodInitializing}}}]"));

    [Fact]
    public void Init_container_that_always_restarts_counts_as_a_container() =>
        Assert.Equal(
            "Running 2/2 4",
            State(
                "initContainers: [{name: proxy, restartPolicy: Always}, {name: once}], containers: [{name: web}]",
                """
                phase: Running, initContainerStatuses: [
                  {name: proxy, ready: true, started: true, restartCount: 1, state: {running: {}}},
                  {name: once, restartCount: 9, state: {terminated: {exitCode: 0}}}],
                containerStatuses: [{ready: true, restartCount: 3, state: {running: {}}}]
                """));

    [Theory]
    [InlineData("Terminating 0/0 0", "phase: Running")]
    [InlineData("Unknown 0/0 0", "phase: Running, reason: NodeLost")]
    [InlineData("Succeeded 0/0 0", "phase: Succeeded")]
    public void Deleted_pod_is_terminating_until_its_containers_have_ended(string expected, string status)
    {
        var state = PodState.Of(new ObjectPart(YamlText.Read(
            "{metadata: {deletionTimestamp: '2026-01-10T11:00:00Z'}, spec: {}, status: {" + status + "}}")));
        Assert.Equal(expected, Text(state));
    }

    [Fact]
    public void Last_restart_is_the_latest_of_the_containers_that_count()
    {
        var state = PodState.Of(new ObjectPart(YamlText.Read(
            """
            spec: {initContainers: [{name: once}], containers: [{name: a}, {name: b}]}
            status:
              phase: Running
              initContainerStatuses:
              - {name: once, restartCount: 1, state: {terminated: {exitCode: 0}},
                 lastState: {terminated: {finishedAt: "2026-01-10T11:59:00Z"}}}
              containerStatuses:
              - {restartCount: 1, lastState: {terminated: {finishedAt: "2026-01-10T11:00:00Z"}}}
              - {restartCount: 1, lastState: {terminated: {finishedAt: "2026-01-10T10:00:00Z"}}}
            """)));
        Assert.Equal(2, state.Restarts);
        Assert.Equal(DateTimeOffset.Parse("2026-01-10T11:00:00Z"), state.LastRestart);
    }

    private static string State(string spec, string status) =>
        Text(PodState.Of(new ObjectPart(YamlText.Read($"{{spec: {{{spec}}}, status: {{{status}}}}}"))));

    private static string Text(PodState state) => $"{state.Reason} {state.Ready}/{state.Total} {state.Restarts}";
}
