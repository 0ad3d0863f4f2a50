using Netcd.Base;
using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Results;

/// <summary>Writes the commands that findings recommend, so that they can be pasted into the user's shell.</summary>
/// <param name="Flags">The flags that every <c>etcdctl</c> command needs to connect, except the endpoints.</param>
/// <param name="Endpoints">The value of <c>--endpoints</c>; null if the flag was not used.</param>
/// <param name="HasEndpointsVariable">Whether <c>ETCDCTL_ENDPOINTS</c> is set, so that the flag is refused.</param>
public sealed record CommandText(IReadOnlyList<string> Flags, string? Endpoints, bool HasEndpointsVariable)
{
    public const string ClusterFlag = "expect-cluster";
    public const string MemberFlag = "expect-member";

    public static CommandText Plain { get; } = new([], null, false);

    /// <summary>The cluster that a command must find before it changes anything; empty if that is unknown.</summary>
    public string ClusterId { get; private init; } = "";

    /// <summary>The value of <c>--metrics-urls</c>, for the commands that have it; null if it was not used.</summary>
    public string? MetricsUrls { get; init; }

    /// <summary>How members are stopped and started; null if the layout of their machines is unknown.</summary>
    public MemberControl? Control { get; init; }

    /// <summary>Quotes a word for a POSIX shell, if it needs that.</summary>
    public static string Quote(string word) => ShellText.Quote(word);

    /// <summary>Whether a command of <c>etcdctl</c> leaves its cluster as it is.</summary>
    /// <param name="arguments">The command's name, and what follows it.</param>
    public static bool OnlyReads(string arguments) => arguments.Split(' ') switch
    {
        ["get" or "watch" or "endpoint" or "snapshot" or "make-mirror", ..] => true,
        ["doctor" or "clients" or "du" or "history" or "diff" or "backup", ..] or ["k8s", not "restore", ..] => true,
        ["member" or "alarm" or "lease" or "user" or "role", "list" or "get" or "timetolive", ..] => true,
        ["auth", "status", ..] or ["downgrade", "validate", ..] => true,
        _ => false,
    };

    /// <summary>Returns the flags with which a command refuses other members, each after a space.</summary>
    /// <param name="clusterId">Empty if it is unknown.</param>
    /// <param name="memberId">Empty for any member.</param>
    public static string Expect(string clusterId, string memberId = "") =>
        (clusterId is "" ? "" : $" --{ClusterFlag}={Quote(clusterId)}")
        + (memberId is "" ? "" : $" --{MemberFlag}={Quote(memberId)}");

    /// <summary>Returns the arguments of <c>etcdctl</c> that bring a former member back in its former role.</summary>
    public static string MemberAdd(ListedMember member) =>
        $"member add {(member.Name is "" or ['-', ..] ? "NAME" : Quote(member.Name))} "
        + $"--peer-urls={Quote(string.Join(',', member.PeerUrls))} --learner{(member.IsLearner ? "" : " --promote")}";

    /// <summary>Returns the flags that make a restored member a cluster of one, with its name and peer URLs.</summary>
    /// <param name="member">Null for placeholders.</param>
    public static string Alone(ListedMember? member)
    {
        var name = member is { Name.Length: > 0 } ? member.Name : "NAME";
        var urls = member?.PeerUrls ?? ["PEER_URL"];
        return $"--name={Quote(name)} --initial-cluster={Quote(string.Join(',', urls.Select(url => $"{name}={url}")))} "
            + $"--initial-advertise-peer-urls={Quote(string.Join(',', urls))}";
    }

    /// <summary>
    /// Returns the command that saves an endpoint's data. Pasted again later, it must not replace the only copy of data
    /// that the endpoint no longer has.
    /// </summary>
    public string SaveSnapshot(string file, string endpoint) =>
        Etcdctl($"snapshot save --no-clobber {Quote(file)}", endpoint);

    public CommandText For(string clusterId) => this with { ClusterId = clusterId };

    /// <param name="arguments">The command and its arguments, quoted already.</param>
    /// <param name="endpoints">Where to send it; null for the endpoints that the user gave.</param>
    public string Etcdctl(string arguments, string? endpoints = null)
    {
        var start = (endpoints ?? Endpoints) switch
        {
            null => "etcdctl",
            var some when HasEndpointsVariable => $"ETCDCTL_ENDPOINTS={Quote(some)} etcdctl",
            var some => $"etcdctl --endpoints={Quote(some)}",
        };

        // Nothing after two dashes is a flag.
        var expected = OnlyReads(arguments) ? "" : Expect(ClusterId);
        var (front, back) = arguments.Contains(" -- ", StringComparison.Ordinal) ? (expected, "") : ("", expected);
        var line = string.Join(' ', [start + front, .. Flags.Select(Quote), arguments + back]);
        return MetricsUrls is { } urls && arguments.Split(' ')[0] is "doctor" or "reclaim"
            ? $"{line} --metrics-urls={Quote(urls)}"
            : line;
    }
}
