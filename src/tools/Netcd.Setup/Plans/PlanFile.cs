using System.Text;
using System.Text.Json;
using Netcd.Base;

namespace Netcd.Setup.Plans;

/// <summary>The bytes of <c>ca/cluster.json</c>; see docs/formats/cluster-folder.md.</summary>
internal static class PlanFile
{
    private const int Format = 1;

    public static byte[] Write(ClusterPlan plan)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteNumber("format", Format);
            WriteList(json, "members", plan.Members);
            WriteList(json, "extra-hosts", plan.ExtraHosts);
            json.WriteNumber("client-port", plan.ClientPort);
            json.WriteNumber("peer-port", plan.PeerPort);
            json.WriteString("config-root", plan.ConfigRoot);
            json.WriteString("data-root", plan.DataRoot);
            json.WriteString("token", plan.Token);
            json.WriteNumber("generation", plan.Generation);
            json.WriteNumber("rotation", (int)plan.Rotation);
            WriteList(json, "former-members", plan.FormerMembers);
            if (plan.Days is { } days)
            {
                json.WriteNumber("days", days);
            }

            json.WriteEndObject();
        }

        bytes.WriteByte((byte)'\n');
        return bytes.ToArray();
    }

    /// <exception cref="SetupException">The file is damaged, or has a later format.</exception>
    public static ClusterPlan Read(string path, byte[] bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(SavedText.Decode(bytes, Encoding.UTF8));
            var plan = Read(document.RootElement);
            plan.Check();
            return plan;
        }
        catch (Exception problem) when (
            problem is JsonException or InvalidOperationException or FormatException or SetupException)
        {
            throw new SetupException($"{path} cannot be used: {problem.Message}", problem);
        }
    }

    private static ClusterPlan Read(JsonElement root)
    {
        if (Field("format").GetInt32() is var format and not Format)
        {
            throw new SetupException($"it has format {format}, and this release reads format {Format}");
        }

        var plan = new ClusterPlan
        {
            Members = [.. Field("members").EnumerateArray().Select(Text).Select(MemberHost.Parse)],
            ExtraHosts = [.. Field("extra-hosts").EnumerateArray().Select(Text).Select(HostName.Parse)],
            ClientPort = Field("client-port").GetInt32(),
            PeerPort = Field("peer-port").GetInt32(),
            ConfigRoot = Text(Field("config-root")),
            DataRoot = Text(Field("data-root")),
            Token = Text(Field("token")),
            Generation = Field("generation").GetInt32(),
            Rotation = (RotationStep)Field("rotation").GetInt32(),
            FormerMembers = root.TryGetProperty("former-members", out var former)
                ? [.. former.EnumerateArray().Select(Text).Select(MemberHost.Parse)]
                : [],
            Days = root.TryGetProperty("days", out var days) ? days.GetInt32() : null,
        };
        return plan is { Generation: > 0, Rotation: >= RotationStep.None and <= RotationStep.DropOld }
            ? plan
            : throw new SetupException("its generation or rotation is out of range");

        JsonElement Field(string name) =>
            root.TryGetProperty(name, out var value) ? value : throw new SetupException($"\"{name}\" is missing");

        static string Text(JsonElement value) => value.GetString() ?? "";
    }

    private static void WriteList<T>(Utf8JsonWriter json, string name, IEnumerable<T> items)
        where T : notnull
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStringValue(item.ToString());
        }

        json.WriteEndArray();
    }
}
