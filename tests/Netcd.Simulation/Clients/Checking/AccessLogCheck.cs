using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>The lines of a revision name exactly its changes, at one member, and an acknowledged put has its line with the right author.</summary>
internal sealed class AccessLogCheck(World world, EtcdModel model)
{
    private readonly Dictionary<long, (MemberRun Run, JsonNode Line)> _revisions = [];

    public void OnLines(MemberRun run, string text)
    {
        var lines = text.Split('\n')[..^1].Select(static line => JsonNode.Parse(line)!).Where(static line => line["revision"] is not null).ToList();
        if (lines.Count == 0 || !run.IsUp)
        {
            return;
        }

        world.Tally.Add("checked revisions in the access log");
        var revision = (long)lines[0]["revision"]!;
        var events = revision <= model.Keys.Revision ? model.Keys.EventsAt(revision) : [];
        var (puts, deletions) = (events.FindAll(static one => one.Type == Event.Types.EventType.Put), events.FindAll(static one => one.Type != Event.Types.EventType.Put));
        var deleting = lines.FindAll(static line => (string?)line["change"] == "delete");
        var isRight = lines.TrueForAll(line => (long)line["revision"]! == revision)
            && lines.Except(deleting).Select(static line => Bytes(line, "key")).SequenceEqual(puts.Select(static one => Cut(one.Kv.Key)))
            && deleting.Sum(static line => (long?)line["deleted"] ?? (long?)line["moreKeys"] ?? 1) == deletions.Count
            && deleting.TrueForAll(line => line["moreKeys"] is not null || line["keyBytes"] is not null || line["rangeEndBytes"] is not null
                || deletions.Exists(one => new ModelRange(Bytes(line, "key"), Bytes(line, "rangeEnd")).Contains(one.Kv.Key)));
        if (!isRight || !_revisions.TryAdd(revision, (run, lines[0])))
        {
            world.Fail("access log", $"{run.Machine.Name} writes {text}, but revision {revision} {(isRight ? "was logged before" : "has other changes")}");
        }
    }

    public void OnAnswered(ClientCall call)
    {
        if (!world.Setup.HasAccessLog || call is not { Request: PutRequest, Status.IsOK: true, Header.Revision: var revision })
        {
            return;
        }

        var connection = call.Link.PeerOf(call.Caller).Usage;
        var (run, line) = _revisions.GetValueOrDefault(revision);
        if (run != call.Link.Run || (string?)line["address"] != $"{connection.Address}" || ((string?)line["certificate"] ?? "") != connection.Certificate
            || (line["user"] is { } user ? (string?)user != call.Caller.Name : !model.AnySince(call.LocalIndex, static moment => !moment.Auth.IsEnabled)))
        {
            world.Fail("access log", $"revision {revision} was written{call.Caller} at {call.Link.Name}, but its line is {line?.ToJsonString() ?? "missing"}");
        }
    }

    private static ByteString Cut(ByteString key) => ByteString.CopyFrom(key.Span[..Math.Min(key.Length, 4096)]);

    private static ByteString Bytes(JsonNode line, string name) =>
        (string?)line[name + "Base64"] is { } encoded ? ByteString.FromBase64(encoded) : ByteString.CopyFrom((string?)line[name] ?? "", Encoding.UTF8);
}
