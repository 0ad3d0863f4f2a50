using System.Text.Unicode;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Requests;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Leaves keys and values on disk while the log is read at a start. The applier skips a write that the database already
/// has, so an empty request of the same kind takes its place. Followers get the real entry from the segments.
/// </summary>
/// <param name="settled">The last entry that is both in the database and stated as committed by the log.</param>
internal sealed class LogOutline(LogIndex settled)
{
    // An entry that begins with field 1 may be a version 2 request, which the start must be able to examine.
    private const byte V2IdTag = 0x08;

    private static readonly byte[] Put = EmptyRequest(InternalRequestKind.Put);
    private static readonly byte[] DeleteRange = EmptyRequest(InternalRequestKind.DeleteRange);
    private static readonly byte[] Txn = EmptyRequest(InternalRequestKind.Txn);

    /// <summary>The highest index of an entry whose data was replaced; zero if there is none.</summary>
    internal LogIndex LastIndex { get; private set; }

    /// <inheritdoc cref="Wal.EntrySubstitute"/>
    internal byte[]? Substitute(in Entry entry)
    {
        if (entry.Index > settled || entry.Type != EntryType.Normal || entry.Data.Span is [V2IdTag, ..])
        {
            return null;
        }

        var substitute = ReplaceableKind(entry.Data.Span) switch
        {
            InternalRequestKind.Put => Put,
            InternalRequestKind.DeleteRange => DeleteRange,
            InternalRequestKind.Txn => Txn,
            _ => null,
        };
        if (substitute is not null)
        {
            LastIndex = LogIndex.Max(LastIndex, entry.Index);
        }

        return substitute;
    }

    private static byte[] EmptyRequest(InternalRequestKind kind) => [(byte)(((int)kind << 3) | (int)WireType.Bytes), 0];

    private static InternalRequestKind ReplaceableKind(ReadOnlySpan<byte> data)
    {
        try
        {
            // The applier must see a name that etcd 3.7 cannot read.
            var request = InternalRequestView.Parse(data);
            return Utf8.IsValid(request.UserName) ? request.Kind : InternalRequestKind.None;
        }
        catch (ProtoException)
        {
            // The applier reports malformed entries.
            return InternalRequestKind.None;
        }
    }
}
