using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.States;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;

namespace Netcd.Api.Web;

/// <summary>The small reads of the health checks. They have all permissions, even if authentication is on.</summary>
internal static class HealthReads
{
    /// <summary>Returns null unless the member is in quarantine. The text has nothing of its data.</summary>
    public static string? Quarantine(ApiContext api) => api.Member.State.IsQuarantined
        ? $"QUARANTINE: the database is damaged, and {RepairText.Reason(api.Member.Damage.Obstacle)}"
        : null;

    /// <summary>Returns null if the store answers, otherwise the error's text.</summary>
    public static string? Serializable(ApiContext api)
    {
        var query = new RangeQuery { Key = "\0"u8, RangeEnd = "\0"u8, Limit = 1, KeysOnly = true };
        try
        {
            var status = api.Member.Store.Range(query, out var selection);
            selection?.Release();
            return status == StoreStatus.Ok ? null : status.ToString();
        }
        catch (CorruptionException damage) when (api.Member.Damage.Survives(damage))
        {
            // A restart would mend nothing. The other checks fail if the member serves no more.
            return null;
        }
    }

    /// <summary>
    /// Like <see cref="Serializable"/>, but after a read index. The raft loop always takes part, even if the cluster
    /// has a single member, whose reads would not need it. While the loop hangs in a write to the disk, the member
    /// accepts no writes and is not healthy.
    /// </summary>
    public static async Task<string?> LinearizableAsync(ApiContext api)
    {
        var state = api.Member.State;
        if (!state.MayServe)
        {
            return NotServing(state);
        }

        var answered = new TaskCompletionSource<Refusal>(TaskCreationOptions.RunContinuationsAsynchronously);
        api.Member.ReadIndex(new ReadIndexCall(refusal => answered.TrySetResult(refusal)));
        var refusal = await answered.Task;
        if (refusal != Refusal.None)
        {
            return ErrorTable.For(refusal).Message;
        }

        // A member may have a leader, and still keep its clients waiting.
        return state.IsServing ? Serializable(api) : NotServing(state);
    }

    private static string NotServing(MemberStateKeeper state) =>
        $"the member is not serving: {StateText.Of(state.Current).Reason}";
}
