using Netcd.Base;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>What happens to one object in a restore, an undo or an edit.</summary>
public sealed class RestoreStep(SavedObject item, RestoreRules rules)
{
    public SavedObject Item { get; private set; } = item;

    /// <summary>The object that is replaced; null if the key is created.</summary>
    public SavedObject? Present { get; init; }

    public RestoreOutcome Outcome { get; private set; }

    /// <summary>Why the object is not written; empty if it is.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>The number of owners above the object that the same restore writes.</summary>
    public int Depth { get; set; }

    /// <summary>Whether the controllers get time to see the earlier objects before this one is written.</summary>
    public bool FollowsPause { get; set; }

    /// <summary>The bytes to write.</summary>
    public ReadOnlyMemory<byte> Value { get; set; } = item.Stored.Value;

    public bool IsWritten => Outcome == RestoreOutcome.Written;

    /// <summary>The outcome in a word or two.</summary>
    public string Action => Outcome switch
    {
        RestoreOutcome.Written => "restore",
        RestoreOutcome.Exists => "keep",
        RestoreOutcome.Needless => "leave out",
        _ => "refuse",
    };

    /// <summary>What changes in the object, or why it is not written.</summary>
    public string Remark => IsWritten ? string.Join("; ", Item.Notes) : Reason;

    /// <summary>Whether the cluster has the key, so that no flag gets it written.</summary>
    public bool IsTaken { get; set; }

    /// <summary>
    /// Keeps the object from being written. The first reason counts. If the rules override it, it becomes a note.
    /// </summary>
    public void Skip(RestoreOutcome outcome, string reason)
    {
        if (!IsTaken && (outcome == RestoreOutcome.Needless ? rules.WritesNeedless : rules.WritesRefused))
        {
            Item.Notes.Add($"despite this: {reason}");
            return;
        }

        if (IsWritten)
        {
            (Outcome, Reason) = (outcome, reason);
        }
    }

    /// <summary>Turns a changed content into bytes, so that a large plan fits into memory.</summary>
    internal void Pack(int? release = null)
    {
        try
        {
            Item = Item.Packed(release);
        }
        catch (ObjectFormatException problem)
        {
            IsTaken = true;
            Skip(RestoreOutcome.Refused, $"it cannot be encoded: {VisibleText.Of(problem.Message)}");
        }
    }

    /// <summary>Refuses a value that the API server probably cannot decrypt.</summary>
    internal void RefuseForm(string reason) => Skip(
        RestoreOutcome.Refused,
        rules.StopsAtEncryption ? throw new StoreReadException($"no object was written: {reason}") : reason);
}
