using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Disk;
using Netcd.Doctor.Results;
using Netcd.Offline.Reading;

namespace Netcd.Commands.Nodes;

/// <summary>The flags with which a command refuses any cluster and member but those that were meant.</summary>
public static class ExpectFlags
{
    public const string Cluster = CommandText.ClusterFlag;
    public const string Member = CommandText.MemberFlag;

    /// <param name="flags">The flags of a command that changes a member's files.</param>
    /// <param name="isHidden">Whether the command's help page must equal Go's.</param>
    public static void AddTo(FlagSet flags, bool isHidden = false)
    {
        flags.String(Cluster, "", "The ID of the cluster that is meant. Any other is refused").IsHidden = isHidden;
        flags.String(Member, "", "The ID of the member that is meant. Any other is refused").IsHidden = isHidden;
    }

    /// <summary>Returns the ID as the tools print it; empty if the flag was not given.</summary>
    public static string Read(Invocation invocation, string flag) =>
        !invocation.Changed(flag) ? ""
        : GoNumber.TryParseUInt64(invocation.Text(flag), 16, out var id, out _) && id != 0 ? $"{id:x}"
        : throw new ExitException(ExitCodes.BadArguments, $"--{flag} takes an ID in hexadecimal digits");

    /// <summary>Ends the command unless the files are of the cluster and the member that the flags name.</summary>
    public static void Require(Invocation invocation, string dataDirectory, StoredIdentity? found)
    {
        var (cluster, member) = (Read(invocation, Cluster), Read(invocation, Member));
        if ((cluster != "" && cluster != found?.ClusterId) || (member != "" && member != found?.MemberId))
        {
            throw new ExitException(
                ExitCodes.Error,
                VisibleText.Of(
                    (found is null ? $"no log tells whose files {dataDirectory} has" : $"{dataDirectory} has {found}")
                    + $", but this command is for {(member == "" ? "a member" : $"member {member}")}"
                    + $"{(cluster == "" ? "" : $" of cluster {cluster}")}. Nothing was changed. Run it on the machine "
                    + "of that member, with its directories"));
        }
    }

    /// <summary>The same, for the directories as they were given.</summary>
    public static void Require(Invocation invocation, string dataDirectory, string walDirectory)
    {
        static string Absolute(string path) => path is "" ? "" : Path.GetFullPath(SystemPath.Of(path));
        if (invocation.Changed(Cluster) || invocation.Changed(Member))
        {
            Require(invocation, dataDirectory, StoredIdentity.Read(Absolute(dataDirectory), Absolute(walDirectory)));
        }
    }
}
