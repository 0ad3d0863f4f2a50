using System.Net.Sockets;
using System.Security.Cryptography;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Doctor.Survivors;
using Netcd.Offline;
using Netcd.Offline.Recovering;

namespace Netcd.Commands.Files;

/// <summary>What <c>etcdctl recover</c> and <c>etcdutl recover</c> share: the work on a survivor's files.</summary>
/// <param name="invocation">The command.</param>
/// <param name="dataDirectory">The member's data directory, as it was given.</param>
/// <param name="walDirectory">Its --wal-dir; empty for none.</param>
public sealed class RecoveryWork(Invocation invocation, string dataDirectory, string walDirectory)
{
    public const string Lost = "lost";

    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(2);

    public string DataDirectory { get; } = Absolute(dataDirectory);

    public bool IsInUse => Recovery(new OfflineTools(RealDisk.Instance)).IsInUse;

    public static void AddLostFlag(Command command) =>
        command.Flags.List(Lost, [], "Names or IDs of members that count as lost although their ports answer");

    /// <summary>Adds the members whose peer ports accept connections, and takes away those of <c>--lost</c>.</summary>
    public static async Task<Census> CompleteAsync(Invocation invocation, Census census)
    {
        var lost = invocation.List(Lost);
        if (lost.FirstOrDefault(name => !census.Members.Any(one => one.IsNamed(name))) is { } unknown)
        {
            throw new ExitException(
                ExitCodes.BadArguments,
                VisibleText.Of($"--{Lost}: {unknown} is none of the members {string.Join(", ", census.Members)}"));
        }

        var open = await Task.WhenAll(census.Members.Where(static one => !one.Runs).SelectMany(static one =>
            one.Listed.PeerUrls.Select(async url => await AcceptsAsync(url) ? one.Listed.Id : "")));
        return census.WithRunning(open).Without(lost);
    }

    /// <summary>Ends the command if a recovery is not needed, because it could only lose writes.</summary>
    public static void RefuseQuorum(Census census)
    {
        var voters = census.Survivors.Where(static one => !one.Listed.IsLearner).ToList();
        var stopped = voters.Where(static one => !one.Runs).ToList();
        if (census is { IsListed: true, CouldHaveQuorum: true })
        {
            throw new ExitException(
                ExitCodes.Error,
                VisibleText.Of(
                    $"a quorum lives: it needs {census.Quorum} of {census.Voters} voters, and "
                    + $"{string.Join(", ", voters)} survive. "
                    + $"{(stopped.Count > 0 ? $"Start {string.Join(", ", stopped)}" : "Run etcdctl doctor")}, and "
                    + $"nothing is lost. If one of them is beyond repair, name it with --{Lost}"));
        }
    }

    public Task<SurvivorFiles> ReadAsync() => LookAsync(static recovery => recovery.Read());

    public Task<RecoveredMember> TryAsync() => LookAsync(static recovery => recovery.Try());

    public async Task<RecoveredMember> RecoverAsync()
    {
        var id = new MemberId(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1);
        var results = new List<RecoveredMember>();
        await OfflineWork.RunInterruptiblyAsync(invocation, (tools, cancellation) =>
        {
            results.Add(Recovery(tools with { Log = new WarningLog(invocation.Console) }).Run(id, cancellation));
            return Task.CompletedTask;
        });
        var result = results[0];
        invocation.Console.Say(
            $"Recovered {DataDirectory} with all writes up to revision {result.Revision}. It is the only member now, "
            + $"with the ID {id}, and continues at revision {result.NextRevision}. Its earlier files are in "
            + $"{result.Copy}.");
        return result;
    }

    private static string Absolute(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(SystemPath.Of(path)));

    // It only connects, because a peer's certificate is not at hand.
    private static async Task<bool> AcceptsAsync(string peerUrl)
    {
        using var limit = new CancellationTokenSource(ConnectLimit);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (!Uri.TryCreate(peerUrl, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            {
                return false;
            }

            await socket.ConnectAsync(url.IdnHost, url.Port, limit.Token);
            return true;
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException or ArgumentException)
        {
            return false;
        }
    }

    private MemberRecovery Recovery(OfflineTools tools) =>
        new(tools, DataDirectory, walDirectory.Length > 0 ? Absolute(walDirectory) : null);

    // A signal ends the process as usual.
    private async Task<T> LookAsync<T>(Func<MemberRecovery, T> look)
    {
        var results = new List<T>();
        await OfflineWork.RunAsync(invocation, tools => results.Add(look(Recovery(tools))));
        return results[0];
    }
}
