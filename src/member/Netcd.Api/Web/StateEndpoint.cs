using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Netcd.Api.Calls;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.States;

namespace Netcd.Api.Web;

/// <summary>
/// <c>/state</c>: the member's report on itself (docs/reference/states.md). It needs no quorum and no credentials
/// beyond those of the port, so it must have nothing of the data.
/// </summary>
internal static class StateEndpoint
{
    public const string Path = "/state";

    private const int Version = 1;

    public static async Task HandleAsync(HttpContext context, ApiContext api)
    {
        var (member, free) = (api.Member, await api.Member.FreeSpace.MeasureAsync());
        var state = member.State.Current;
        var reason = StateText.Of(state).Reason;
        if (state == MemberState.Quarantined)
        {
            reason += $", and {RepairText.Reason(member.Damage.Obstacle)}";
        }

        await WriteAsync(context, state, reason, json =>
        {
            json.WriteString("member", $"{member.Id}");
            json.WriteString("cluster", $"{member.ClusterId:x}");
            json.WriteString("leader", member.Leader is { IsNone: false } leader ? $"{leader}" : null);
            json.WriteStartObject("freeBytes");
            WriteNumber(json, "database", free.Database);
            WriteNumber(json, "log", free.Log);
            json.WriteEndObject();
            json.WriteStartArray("peers");
            foreach (var peer in api.Options.Peers())
            {
                json.WriteStartObject();
                json.WriteString("member", $"{peer.Id}");
                json.WriteBoolean("active", peer.IsActive);
                json.WriteString("lastError", peer.LastError?.Text);
                json.WriteString("lastErrorAt", peer.LastError is var (_, time) ? $"{time.UtcDateTime:s}Z" : null);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        });
    }

    public static async Task WriteAsync(
        HttpContext context, MemberState state, string reason, Action<Utf8JsonWriter>? writeMore = null)
    {
        var body = new ArrayBufferWriter<byte>();
        await using (var json = new Utf8JsonWriter(body))
        {
            json.WriteStartObject();
            json.WriteNumber("version", Version);
            json.WriteString("state", StateText.Of(state).Name);
            json.WriteString("reason", reason);
            writeMore?.Invoke(json);
            json.WriteEndObject();
        }

        body.Write("\n"u8);
        context.Response.ContentType = "application/json";
        context.Response.ContentLength = body.WrittenCount;
        await context.Response.Body.WriteAsync(body.WrittenMemory, context.RequestAborted);
    }

    private static void WriteNumber(Utf8JsonWriter json, string name, long? number)
    {
        if (number is { } known)
        {
            json.WriteNumber(name, known);
        }
        else
        {
            json.WriteNull(name);
        }
    }
}
