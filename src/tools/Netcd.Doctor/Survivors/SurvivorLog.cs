using System.Buffers.Text;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using Netcd.Base;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Survivors;

/// <summary>
/// Where the log of a member ends. As text, it is what an operator carries from one machine to another; see
/// docs/formats/recovery.md.
/// </summary>
/// <param name="ClusterId">The cluster, in hexadecimal.</param>
/// <param name="MemberId">The member, in hexadecimal.</param>
/// <param name="Last">The last entry.</param>
/// <param name="Members">The members as of that entry.</param>
public sealed record SurvivorLog(
    string ClusterId, string MemberId, LogPosition Last, IReadOnlyList<ListedMember> Members)
{
    private const byte Format = 2;
    private const byte FormatWithoutState = 1;

    // Enough for hundreds of members with long names.
    private const int ListBytesMax = 1 << 20;

    /// <summary>What its database has; null if that is unknown.</summary>
    public AppliedState? State { get; init; }

    /// <summary>Whether a recovery of these files may have begun. The other values are from before it.</summary>
    public bool IsRecovered { get; init; }

    public MemberFate Self =>
        new(Members.FirstOrDefault(one => one.Id == MemberId) ?? new(MemberId, "", [], [], false), Runs: false, Last);

    private string Head => $"{ClusterId}:{MemberId}:{Last.Term}:{Last.Index}";

    /// <summary>Returns null for any other text than that of <see cref="ToString"/>, such as a part of it.</summary>
    public static SurvivorLog? TryParse(string text)
    {
        static ulong? Number(string digits, NumberStyles style) =>
            ulong.TryParse(digits, style, CultureInfo.InvariantCulture, out var number) ? number : null;
        if (text.Trim().Split(':') is not [var cluster, var member, var term, var index, var packed]
            || Number(cluster, NumberStyles.AllowHexSpecifier) is not { } clusterId
            || Number(member, NumberStyles.AllowHexSpecifier) is not { } memberId
            || Number(term, NumberStyles.None) is not { } lastTerm || Number(index, NumberStyles.None) is not { } last)
        {
            return null;
        }

        try
        {
            var log = new SurvivorLog($"{clusterId:x}", $"{memberId:x}", new LogPosition(last, lastTerm), []);
            return log.Unpack(Base64Url.DecodeFromChars(packed));
        }
        catch (Exception problem) when (problem is FormatException or InvalidDataException or IOException)
        {
            return null;
        }
    }

    public override string ToString()
    {
        using var packed = new MemoryStream();
        using (var writer = new BinaryWriter(new DeflateStream(packed, CompressionLevel.SmallestSize, leaveOpen: true)))
        {
            writer.Write(Format);
            writer.Write(IsRecovered);
            WriteState(writer);
            foreach (var member in Members)
            {
                writer.Write(ulong.Parse(member.Id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));
                writer.Write(member.IsLearner);
                writer.Write(member.Name);
                writer.Write(string.Join(',', member.PeerUrls));
                writer.Write(string.Join(',', member.ClientUrls));
            }
        }

        var list = packed.ToArray();
        return $"{Head}:{Base64Url.EncodeToString([.. list, .. ChecksumOf(list)])}";
    }

    private static AppliedState? ReadState(BinaryReader reader)
    {
        T[] Items<T>(Func<T> read) => [.. Enumerable.Range(0, reader.ReadUInt16()).Select(_ => read())];
        return !reader.ReadBoolean() ? null : new(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadInt64())
        {
            Alarms = Items(() => new RaisedAlarm(reader.ReadString(), reader.ReadString())),
            Samples = Items(() =>
                new KeySample(reader.ReadBytes(reader.ReadUInt16()), reader.ReadInt64(), reader.ReadUInt16())),
        };
    }

    private void WriteState(BinaryWriter writer)
    {
        writer.Write(State is not null);
        if (State is null)
        {
            return;
        }

        writer.Write(State.AppliedMin);
        writer.Write(State.AppliedMax);
        writer.Write(State.Revision);
        writer.Write(ushort.CreateSaturating(State.Alarms.Count));
        foreach (var alarm in State.Alarms.Take(ushort.MaxValue))
        {
            writer.Write(alarm.Kind);
            writer.Write(alarm.MemberId);
        }

        writer.Write((ushort)State.Samples.Count);
        foreach (var sample in State.Samples)
        {
            writer.Write((ushort)sample.Key.Length);
            writer.Write(sample.Key);
            writer.Write(sample.Revision);
            writer.Write(sample.Check);
        }
    }

    private byte[] ChecksumOf(ReadOnlySpan<byte> list) =>
        BitConverter.GetBytes(Crc32C.Update(Crc32C.Update(0, Encoding.ASCII.GetBytes(Head)), list));

    private SurvivorLog? Unpack(byte[] bytes)
    {
        var end = bytes.Length - sizeof(uint);
        if (end < 0 || !bytes.AsSpan(end).SequenceEqual(ChecksumOf(bytes.AsSpan(0, end))))
        {
            return null;
        }

        using var unpacking = new BinaryReader(new DeflateStream(new MemoryStream(bytes), CompressionMode.Decompress));
        using var reader = new BinaryReader(new MemoryStream(unpacking.ReadBytes(ListBytesMax)));
        var members = new List<ListedMember>();
        string[] Urls() => reader.ReadString().Split(',', StringSplitOptions.RemoveEmptyEntries);
        var format = reader.ReadByte();
        if (format is not (Format or FormatWithoutState))
        {
            return null;
        }

        var (isRecovered, state) = format == Format ? (reader.ReadBoolean(), ReadState(reader)) : (false, null);
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            var (id, isLearner) = (reader.ReadUInt64(), reader.ReadBoolean());
            members.Add(new ListedMember($"{id:x}", reader.ReadString(), Urls(), Urls(), isLearner));
        }

        return this with { Members = members, IsRecovered = isRecovered, State = state };
    }
}
