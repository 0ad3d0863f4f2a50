using System.Globalization;
using Netcd.Load.Comparison;

namespace Netcd.Load.Flags;

/// <summary>
/// Measures the CPU time that a flag adds to a put. That is less than the noise between two rounds of a
/// <see cref="Comparer"/>. So all servers stay up, and take many turns of under a second.
/// </summary>
internal sealed class PutTurns(LoadOptions options, int putsPerTurn)
{
    public int PutsPerTurn => putsPerTurn;

    public int Rounds { get; } = Math.Max(2, options.Positive("rounds", 40));

    /// <summary>Returns the CPU seconds of each server in each round, with its work after its turn.</summary>
    /// <param name="servers">The servers.</param>
    /// <param name="workloadOf">More options for the puts of a round.</param>
    public async Task<double[][]> RunAsync(ServersUnderLoad[] servers, Func<int, string[]> workloadOf)
    {
        var seconds = Array.ConvertAll(servers, _ => new double[Rounds]);
        var used = Array.ConvertAll(servers, static server => server.Usage.CpuSeconds);
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var server in round % 2 == 0 ? servers : Enumerable.Reverse(servers))
            {
                await Comparer.LoadAsync(
                    "put",
                    options.With([$"--endpoint={server.Endpoints}", $"--total={PutsPerTurn}", .. workloadOf(round)]));
            }

            foreach (var (index, server) in servers.Index())
            {
                seconds[index][round] = server.Usage.CpuSeconds - used[index];
                used[index] += seconds[index][round];
            }

            Console.Error.Write(round + 1 < Rounds ? "." : ".\n");
        }

        return seconds;
    }

    /// <summary>Prints and returns the share by which the first server takes more time.</summary>
    public double Report(string title, double[] ours, double[] theirs)
    {
        var ratio = ours.Sum() / theirs.Sum();
        var variance = ours.Zip(theirs, (one, other) => Math.Pow(one - (ratio * other), 2)).Sum() / (Rounds - 1);
        var error = Math.Sqrt(variance / Rounds) / theirs.Average();
        Console.Out.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{title}: {ours.Average() * 1e6 / PutsPerTurn:f1} and {theirs.Average() * 1e6 / PutsPerTurn:f1} µs a put, "
            + $"{(ratio - 1) * 100:+0.0;-0.0} % with a standard error of {error * 100:f1}"));
        return ratio - 1;
    }
}
