using Netcd.Base.Records;
using Netcd.Raft;

namespace Netcd.Server.Loops.Applying;

/// <summary>Takes what the raft loop has to apply, inside the raft loop's steps. Nothing here may block.</summary>
internal interface IApplier
{
    /// <summary>Committed entries are ready to be applied.</summary>
    void Apply(StorageApply batch);

    /// <summary>Applies them at once instead, if that is quick. Returns false if it did nothing.</summary>
    bool TryApplyHere(StorageApply batch);

    /// <summary>A leader's snapshot is safe on disk. The entries after it follow later.</summary>
    void InstallSnapshot(Snapshot snapshot);

    /// <summary>
    /// A change has resulted in this configuration. It is overtaken if it belongs to a leader's snapshot that is not
    /// installed yet.
    /// </summary>
    void ConfChangeInForce(ConfState configuration, bool isOvertaken);
}
