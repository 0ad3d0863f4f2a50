using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>The lines of a revision name exactly its changes, at one member, and an acknowledged put has its line with the right author. So has every login, snapshot and denied write.</summary>
internal sealed class AccessLogCheck(World world, EtcdModel model)
{
    private readonly Dictionary<long, (MemberRun Run, JsonNode Line)> _revisions = [];

    // The lines without a revision that no answered call has been counted for.
    private readonly Dictionary<(MemberRun? Run, string Text), int> _unclaimed = [];

    public void OnLines(MemberRun run, string text)
    {
        var all = text.Split('\n')[..^1].Select(static line => JsonNode.Parse(line)!).ToList();
        foreach (var line in all.Where(static line => (string?)line["method"] is "Denied" or "Authenticate" or "Snapshot"))
        {
            var key = (run, $"{line["address"]} {line["method"]} {line["call"]}".TrimEnd());
            _unclaimed[key] = _unclaimed.GetValueOrDefault(key) + 1;
        }

        var lines = all.FindAll(static line => line["revision"] is not null);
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
        if (world.Setup.HasAccessLog && MethodOf(call) is { } method)
        {
            world.Tally.Add("checked logins, snapshots and denials in the access log");
            var key = (call.Link.Run, $"{call.Link.PeerOf(call.Caller).Usage.Address} {method}");
            if ((_unclaimed[key] = _unclaimed.GetValueOrDefault(key) - 1) < 0)
            {
                world.Fail("access log", $"{call.Link.Name} has no line {method} for a call{call.Caller}");
            }
        }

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

    private static string? MethodOf(ClientCall call) => (call.Request, call.Status) switch
    {
        (AuthenticateRequest, { IsOK: true }) => "Authenticate",
        (SnapshotRequest, { IsOK: true }) => "Snapshot",
        (PutRequest, { Code: Grpc.StatusCode.PermissionDenied }) => "Denied Put",
        (DeleteRangeRequest, { Code: Grpc.StatusCode.PermissionDenied }) => "Denied DeleteRange",
        (LeaseRevokeRequest, { Code: Grpc.StatusCode.PermissionDenied }) => "Denied LeaseRevoke",
        _ => null,
    };

    private static ByteString Cut(ByteString key) => ByteString.CopyFrom(key.Span[..Math.Min(key.Length, 4096)]);

    private static ByteString Bytes(JsonNode line, string name) =>
        (string?)line[name + "Base64"] is { } encoded ? ByteString.FromBase64(encoded) : ByteString.CopyFrom((string?)line[name] ?? "", Encoding.UTF8);
}
