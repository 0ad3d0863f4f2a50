using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Base.Protobuf;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;

namespace Netcd.Commands.Files;

/// <summary>
/// Prints a range in the same form as etcdctl, key by key, so that a long range does not fill the memory. The header
/// has only the revision, because no member answers with its cluster and term.
/// </summary>
internal sealed class StoredRangePrinter(ProgramConsole console, bool isHex, CancellationToken cancellation)
{
    private const int ChunkBytes = 64 * 1024;

    // Field numbers of RangeResponse and of its header.
    private const int HeaderField = 1;
    private const int RevisionField = 3;
    private const int MoreField = 3;
    private const int CountField = 4;

    /// <summary>Prints each key and each value on its own line.</summary>
    internal void Simple(RangeSelection selection, bool valuesOnly)
    {
        for (var index = 0; index < selection.KvCount; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            var record = selection.KeyValueAt(index);
            if (!valuesOnly)
            {
                Print(record.Key);
            }

            Print(selection.KeysOnly ? default : record.Value);
        }
    }

    /// <summary>Prints one line per field.</summary>
    internal void Fields(RangeSelection selection)
    {
        var hasHexIds = isHex && ToolsRelease.Of(console).HasHexFields;
        Line("ClusterID", "0");
        Line("MemberID", "0");
        Line("Revision", selection.HeaderRevision.ToString());
        Line("RaftTerm", "0");
        for (var index = 0; index < selection.KvCount; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            var record = selection.KeyValueAt(index);
            Line("Key", GoText.Quote(record.Key));
            Line("CreateRevision", record.CreateRevision.ToString());
            Line("ModRevision", record.ModRevision.ToString());
            Line("Version", record.Version.ToString());
            Line("Value", GoText.Quote(selection.KeysOnly ? default : record.Value));
            Line("Lease", hasHexIds ? GoNumber.Hex16(record.Lease.Value) : record.Lease.Value.ToString());
        }

        Line("More", selection.More ? "true" : "false");
        Line("Count", selection.Count.ToString());
    }

    /// <summary>Prints one line of JSON.</summary>
    internal void Json(RangeSelection selection)
    {
        console.Write($$"""{"header":{"revision":{{selection.HeaderRevision}}}""");
        for (var index = 0; index < selection.KvCount; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            console.Write(index == 0 ? ",\"kvs\":["u8 : ","u8);
            console.Write(Json(selection.KeyValueAt(index), selection.KeysOnly).ToString());
        }

        console.Write(selection.KvCount > 0 ? "]"u8 : ""u8);
        console.Write(selection.More ? ",\"more\":true"u8 : ""u8);
        console.WriteLine(selection.Count > 0 ? $",\"count\":{selection.Count}}}" : "}");
    }

    /// <summary>Prints a YAML document for each value, with the key as a comment.</summary>
    internal void Yaml(RangeSelection selection)
    {
        for (var index = 0; index < selection.KvCount; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            var record = selection.KeyValueAt(index);
            console.Write(index == 0 ? "# "u8 : "---\n# "u8);
            console.WriteLine(VisibleText.Of(record.Key));
            console.Write(ReadableYaml.OfValue(selection.KeysOnly ? default : record.Value.ToArray()));
        }
    }

    /// <summary>Prints an encoded RangeResponse.</summary>
    internal void Protobuf(RangeSelection selection)
    {
        var buffer = new byte[ChunkBytes];
        var head = new ProtoWriter(buffer);
        head.DelimitedHeader(HeaderField, ProtoSize.Int64(RevisionField, selection.HeaderRevision));
        head.Int64(RevisionField, selection.HeaderRevision);
        console.Write(buffer.AsSpan(0, head.Position));
        for (var count = selection.Fill(buffer); count > 0; count = selection.Fill(buffer))
        {
            cancellation.ThrowIfCancellationRequested();
            console.Write(buffer.AsSpan(0, count));
        }

        var tail = new ProtoWriter(buffer);
        tail.Bool(MoreField, selection.More);
        tail.Int64(CountField, selection.Count);
        console.Write(buffer.AsSpan(0, tail.Position));
    }

    private static GoJsonWriter Json(in StoredKeyValue record, bool keysOnly)
    {
        var json = new GoJsonWriter().BeginObject().Name("key").Bytes(record.Key);
        AddUnlessZero(json, "create_revision", record.CreateRevision);
        AddUnlessZero(json, "mod_revision", record.ModRevision);
        AddUnlessZero(json, "version", record.Version);
        if (!keysOnly && !record.Value.IsEmpty)
        {
            json.Name("value").Bytes(record.Value);
        }

        AddUnlessZero(json, "lease", record.Lease.Value);
        return json.EndObject();
    }

    private static void AddUnlessZero(GoJsonWriter json, string name, long number)
    {
        if (number != 0)
        {
            json.Name(name).Number(number);
        }
    }

    private void Line(string name, string value) => console.WriteLine($"\"{name}\" : {value}");

    private void Print(ReadOnlySpan<byte> bytes)
    {
        if (!isHex)
        {
            console.WriteLine(bytes);
            return;
        }

        foreach (var one in bytes)
        {
            console.Write($"\\x{one:x2}");
        }

        console.WriteLine();
    }
}
