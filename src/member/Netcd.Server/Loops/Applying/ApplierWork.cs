using Netcd.Base.Records;
using Netcd.Raft;

namespace Netcd.Server.Loops.Applying;

/// <summary>One piece of the applier's work: entries, or a snapshot that replaces the state.</summary>
internal readonly record struct ApplierWork(StorageApply? Batch, Snapshot? Snapshot);
