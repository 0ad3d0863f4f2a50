using System.Diagnostics;

namespace Netcd.Conformance.Infrastructure;

/// <summary>Real etcdctl against one endpoint.</summary>
internal sealed class Etcdctl(string endpoint, params string[] globalFlags)
{
    /// <summary>
    /// Flags with longer timeouts. On a busy machine, a login may exceed the default ones of 5 and 2 seconds.
    /// </summary>
    public static readonly string[] Patience = ["--command-timeout=90s", "--dial-timeout=30s"];

    /// <summary>The same timeouts as environment variables, for either etcdctl.</summary>
    public static readonly Dictionary<string, string> PatientEnvironment = new(StringComparer.Ordinal)
    {
        ["ETCDCTL_COMMAND_TIMEOUT"] = "90s",
        ["ETCDCTL_DIAL_TIMEOUT"] = "30s",
    };

    private static readonly TimeSpan RetryLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    public Task<ProcessResult> RunAsync(params string[] arguments) => RunAsync("", arguments);

    public Task<ProcessResult> RunAsync(string input, string[] arguments) =>
        ProcessRunner.RunAsync(
            Programs.GoEtcdctl,
            [$"--endpoints={endpoint}", .. Patience, .. globalFlags, .. arguments],
            input,
            new Dictionary<string, string>(StringComparer.Ordinal) { ["ETCDCTL_API"] = "3" });

    /// <summary>
    /// Runs a command that must succeed and returns its output. Repeats the command after an error that
    /// <see cref="Transient"/> excuses, so running it twice must have the same effect as running it once.
    /// </summary>
    public async Task<string> OkAsync(params string[] arguments)
    {
        var clock = Stopwatch.StartNew();
        var result = await RunAsync(arguments);
        while (result.ExitCode != 0 && Transient.IsSaidIn(result.Error) && Transient.IsExcusedAt(endpoint) && clock.Elapsed < RetryLimit)
        {
            await Task.Delay(RetryPause);
            result = await RunAsync(arguments);
        }

        return result.Success;
    }
}
