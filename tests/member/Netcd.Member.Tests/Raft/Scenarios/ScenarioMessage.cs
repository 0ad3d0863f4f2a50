using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests.Scenarios;

/// <summary>A message in transit, or the report of a storage thread, which is delivered like a message.</summary>
internal sealed record ScenarioMessage(Message Message, StorageAppend? Append = null, StorageApply? Apply = null)
{
    /// <summary>Whether it stays within the member. Such messages and storage reports cannot be lost.</summary>
    public bool IsLocal => Append is not null || Apply is not null || Message.From == Message.To;
}
