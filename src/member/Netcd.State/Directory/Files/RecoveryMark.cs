using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Disk;

namespace Netcd.State.Directory.Files;

/// <summary>
/// The file <c>member/recovered</c>, which lists the former members from <c>etcdutl recover</c> until the first start.
/// docs/formats/recovery.md has its lines.
/// </summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Self">The new ID of this member.</param>
/// <param name="Index">Where its new log begins. Go etcd leaves the file, so a later entry makes it void.</param>
/// <param name="Former">The other members.</param>
public sealed record RecoveryMark(ulong ClusterId, MemberId Self, LogIndex Index, IReadOnlyList<FormerMember> Former)
{
    private const string Version = "v1";
    private const int BytesMax = 1 << 20;

    /// <summary>Returns null if there is no mark.</summary>
    /// <exception cref="MemberStartException">The file is damaged.</exception>
    public static RecoveryMark? Read(IDisk disk, DataLayout layout)
    {
        if (layout.RecoveryMark.Read(disk, BytesMax) is not { } bytes)
        {
            return null;
        }

        var lines = Array.ConvertAll(Encoding.UTF8.GetString(bytes).Split('\n'), static line => line.Split(' '));
        return lines is [[Version, var cluster, var self, var index], .. var former, [""]]
            ? new RecoveryMark(Hex(cluster), new(Hex(self)), new(Hex(index)), Array.ConvertAll(former, MemberOf))
            : throw Damaged();

        FormerMember MemberOf(string[] words) => words is ["down" or "seen", var id, var name, .. var urls]
            ? new FormerMember(
                new MemberId(Hex(id)), Uri.UnescapeDataString(name), [.. urls.Select(Uri.UnescapeDataString)],
                words[0] == "seen")
            : throw Damaged();

        ulong Hex(string text) =>
            ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number)
                ? number
                : throw Damaged();

        MemberStartException Damaged() =>
            new($"{layout.RecoveryMark.Path} is damaged. Check that no former member runs, and then delete that file");
    }

    public void Write(IDisk disk, DataLayout layout)
    {
        var lines = Former.Select(static former => $"{(former.WasSeen ? "seen" : "down")} {former.Id} "
            + string.Join(' ', former.PeerUrls.Prepend(former.Name).Select(Uri.EscapeDataString)) + "\n");
        var head = $"{Version} {ClusterId:x} {Self} {Index.Value:x}\n";
        layout.RecoveryMark.Replace(disk, Encoding.UTF8.GetBytes(head + string.Concat(lines)));
    }
}

/// <summary>A member that a recovery has removed.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Name">Its name; empty if it never started.</param>
/// <param name="PeerUrls">Where it may still run.</param>
/// <param name="WasSeen">Whether its log was compared, or the operator has given it up although it answered.</param>
public sealed record FormerMember(MemberId Id, string Name, IReadOnlyList<string> PeerUrls, bool WasSeen)
{
    public override string ToString() => Name.Length > 0 ? Name : $"member {Id}";
}
