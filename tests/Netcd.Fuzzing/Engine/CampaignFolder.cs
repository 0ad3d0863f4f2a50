using System.Security.Cryptography;
using System.Text;

namespace Netcd.Fuzzing.Engine;

/// <summary>The files of one target: its corpus, its crashes, and the totals of all its runs.</summary>
internal sealed class CampaignFolder(string root, string target)
{
    public string Corpus { get; } = $"{root}/{target}/corpus";

    public string Crashes { get; } = $"{root}/{target}/crashes";

    private string TotalsFile { get; } = $"{root}/{target}/totals";

    /// <summary>Prints a line for each target. Returns 1 if any has a crash.</summary>
    public static int Report(string root, IEnumerable<string> targets)
    {
        var status = 0;
        Console.WriteLine($"{"target",-14}{"executions",12}{"CPU s",8}{"edges",8}{"corpus",8}{"crashes",9}");
        foreach (var target in targets)
        {
            var folder = new CampaignFolder(root, target);
            var (runs, seconds, edges) = folder.ReadTotals();
            var crashes = Inputs(folder.Crashes);
            Console.WriteLine(
                $"{target,-14}{runs,12:N0}{seconds,8:F0}{edges,8}{Inputs(folder.Corpus).Length,8}{crashes.Length,9}");
            foreach (var crash in crashes)
            {
                Console.WriteLine($"  tools/fuzz {target} --replay={crash}");
                status = 1;
            }
        }

        return status;
    }

    public (long Runs, double Seconds, int Edges) ReadTotals() =>
        File.Exists(TotalsFile) && File.ReadAllText(TotalsFile).Split(' ') is [var runs, var seconds, var edges]
            ? (long.Parse(runs), double.Parse(seconds), int.Parse(edges))
            : default;

    public void WriteTotals(long runs, double seconds, int edges)
    {
        File.WriteAllText(TotalsFile + ".new", $"{runs} {seconds:F1} {edges}");
        File.Move(TotalsFile + ".new", TotalsFile, overwrite: true);
    }

    /// <summary>Keeps the shortest input for each stack of a crash.</summary>
    public void AddCrash(byte[] input, Exception crash)
    {
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(crash.StackTrace ?? "")))[..8];
        var file = new FileInfo($"{Crashes}/{name}");
        if (!file.Exists || input.Length < file.Length)
        {
            File.WriteAllBytes(file.FullName, input);
            File.WriteAllText(file.FullName + ".txt", crash.ToString());
        }
    }

    private static string[] Inputs(string folder) =>
        Directory.Exists(folder) ? [.. Directory.GetFiles(folder).Where(file => !Path.HasExtension(file))] : [];
}
