using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Netcd.Server;
using Netcd.Web;
using Netcd.Web.Metrics;
using Netcd.Web.Profiles;

namespace Netcd.Api.Web;

/// <summary>
/// <c>/debug/vars</c>: the variables of Go's expvar, one per line. <c>memstats</c> contains only the names that have a
/// meaning in .NET.
/// </summary>
internal static class DebugVars
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static async Task WriteAsync(HttpContext context, IMember member)
    {
        var raft = await member.DescribeRaftAsync();
        context.Response.ContentType = "application/json; charset=utf-8";
        var page = new StringBuilder("{\n");
        Add(page, "cmdline", WriteCommandLine);
        Add(page, "file_descriptor_limit", json => json.WriteNumberValue(FileDescriptors.Limit));
        Add(page, "memstats", WriteMemory);
        Add(page, "raft.status", json => json.WriteRawValue(raft ?? "null"));
        page.Length -= ",\n".Length;
        await WebErrors.WriteAsync(context, page.Append("\n}\n").ToString());
    }

    private static void Add(StringBuilder page, string name, Action<Utf8JsonWriter> write)
    {
        var value = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(value, Options))
        {
            write(json);
        }

        page.Append('"').Append(name).Append("\": ").Append(Encoding.UTF8.GetString(value.WrittenSpan)).Append(",\n");
    }

    private static void WriteCommandLine(Utf8JsonWriter json)
    {
        json.WriteStartArray();
        foreach (var argument in ShownCommandLine.Read())
        {
            json.WriteStringValue(argument);
        }

        json.WriteEndArray();
    }

    private static void WriteMemory(Utf8JsonWriter json)
    {
        var info = GC.GetGCMemoryInfo(GCKind.Any);
        json.WriteStartObject();
        json.WriteNumber("Alloc", GC.GetTotalMemory(forceFullCollection: false));
        json.WriteNumber("TotalAlloc", GC.GetTotalAllocatedBytes());
        json.WriteNumber("Sys", info.TotalCommittedBytes);
        json.WriteNumber("HeapAlloc", GC.GetTotalMemory(forceFullCollection: false));
        json.WriteNumber("HeapSys", info.TotalCommittedBytes);
        json.WriteNumber("HeapIdle", info.FragmentedBytes);
        json.WriteNumber("HeapInuse", info.HeapSizeBytes);
        json.WriteNumber("PauseTotalNs", (long)GC.GetTotalPauseDuration().TotalNanoseconds);
        json.WriteNumber("NumGC", GC.CollectionCount(0));
        json.WriteBoolean("EnableGC", true);
        json.WriteEndObject();
    }
}
