using System.Diagnostics;

namespace Netcd.Load.Comparison;

/// <summary>The flags that kubeadm sets in addition to those of every <see cref="ServerUnderLoad"/>.</summary>
internal static class KubeadmFlags
{
    /// <summary>Returns them as this program spells them. etcd 3.7 has only the names that came with 3.6.</summary>
    public static async Task<string[]> OfAsync(string program, int members)
    {
        var start = new ProcessStartInfo(program, ["--help"])
        {
            UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true,
        };
        using var help = Process.Start(start) ?? throw new LoadException($"cannot start {program}");
        var text = await Task.WhenAll(help.StandardOutput.ReadToEndAsync(), help.StandardError.ReadToEndAsync());
        string[] flags = string.Concat(text).Contains("--feature-gates", StringComparison.Ordinal)
            ? ["--feature-gates=InitialCorruptCheck=true", "--watch-progress-notify-interval=5s"]
            : ["--experimental-initial-corrupt-check=true", "--experimental-watch-progress-notify-interval=5s"];

        // Several members would need a port each.
        return members > 1 ? flags : [.. flags, $"--listen-metrics-urls={ServerUnderLoad.NewUrl(tls: null)}"];
    }
}
