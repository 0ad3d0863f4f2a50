using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>Checks the writes that a member with --key-limits refuses, and those that it lets into the log.</summary>
internal sealed class KeyLimitCheck(World world, EtcdModel model, AnswerJudge judge)
{
    // By entry: the plain puts of keys that were new from the call's arrival on. Their members must have counted them.
    private readonly Dictionary<int, ClientCall> _certain = [];

    /// <summary>A key of an API server. It counts under its prefixes, but is never refused.</summary>
    public static ByteString Announcement { get; } = ByteString.CopyFromUtf8("k002/masterleases/10.0.0.1");

    public static bool IsRefusal(Status status) => status.Message.StartsWith("netcd: too many keys", StringComparison.Ordinal);

    /// <summary>The numbers in the error must be those of a moment during the call.</summary>
    public void CheckRefusal(ClientCall call)
    {
        world.Tally.Add("writes refused at a key limit");
        if (!model.AnySince(Math.Max(call.SentIndex, call.LocalIndex), moment => call.Link.Run.KeyLimits.Any(limit =>
            Effect(call.Request, limit.Prefix, moment.Revision) is ( > 0 and var created, var added) && Count(limit.Prefix, moment.Revision) is var keys
            && keys + added > limit.KeysMax && call.Status == new Status(
                StatusCode.ResourceExhausted,
                $"netcd: too many keys under \"{limit.Prefix}\": it has {keys}, this request would add {(added > 0 ? added : created)}, and --key-limits allows {limit.KeysMax}"))))
        {
            judge.Fail("key limits", call, $"\"{call.Status?.Message}\" was never true");
        }
    }

    /// <summary>Checks the call of the next entry.</summary>
    public void CheckLogged(ClientCall call)
    {
        foreach (var (prefix, keysMax) in call.Request is PutRequest or TxnRequest ? call.Link.Run.KeyLimits : [])
        {
            if (!model.AnySince(call.LocalIndex, moment =>
                Growth(call.Request, prefix, moment.Revision) is var added && (added <= 0 || Count(prefix, moment.Revision) + added <= keysMax)))
            {
                judge.Fail("key limits", call, $"is in the log, but never fitted into the {keysMax} keys of {prefix}");
            }

            // After a fault, a write that has timed out may be applied at any time.
            if (call.Request is PutRequest && !judge.IsExcused(call) && !model.AnySince(call.LocalIndex, moment => Growth(call.Request, prefix, moment.Revision) == 0))
            {
                _certain[model.Index + 1] = call;
                if (Count(prefix, model.Now.Revision) - CreatedUnseen(call, prefix) >= keysMax)
                {
                    judge.Fail("key limits", call, $"is in the log, but its member had given away all {keysMax} keys of {prefix}");
                }
            }
        }
    }

    private static bool IsUnder(ByteString key, string prefix) => key.Span.StartsWith(ByteString.CopyFromUtf8(prefix).Span);

    private int CreatedUnseen(ClientCall call, string prefix) => Enumerable.Range(call.LocalIndex + 1, model.Index - call.LocalIndex)
        .Where(index => model[index].Revision > model[index - 1].Revision && _certain.GetValueOrDefault(index)?.Link != call.Link)
        .Sum(index => model.Keys.EventsAt(model[index].Revision).Count(change => change.Kv.Version == 1 && IsUnder(change.Kv.Key, prefix)));

    private HashSet<ByteString> Keys(string prefix, long revision) =>
        [.. model.Keys.Read(ModelRange.All, revision).Select(static record => record.Key).Where(key => IsUnder(key, prefix))];

    private int Count(string prefix, long revision) => Keys(prefix, revision).Count;

    private int Growth(IMessage request, string prefix, long revision) => Effect(request, prefix, revision).Added;

    // A transaction may put a key, and delete it too. The member takes that key for one that stays.
    private (int Created, int Added) Effect(IMessage request, string prefix, long revision)
    {
        List<RequestOp> operations = request is PutRequest only ? [new RequestOp { RequestPut = only }]
            : [.. new KeyEvaluator(model.Keys, model.Leases, revision, 0).Planned((TxnRequest)request)];
        var keys = Keys(prefix, revision);
        var before = keys.Count;
        keys.RemoveWhere(key => operations.Exists(one => one.RequestDeleteRange is { } delete && new ModelRange(delete.Key, delete.RangeEnd).Contains(key)));
        var left = keys.Count;
        keys.UnionWith(operations.Select(static one => one.RequestPut).Where(put => put is { IgnoreValue: false, IgnoreLease: false } && IsUnder(put.Key, prefix))
            .Select(static put => put.Key).Where(static key => key != Announcement));
        return (keys.Count - left, keys.Count - before);
    }
}
