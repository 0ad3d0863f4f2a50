using Netcd.Base;
using Netcd.Server.Jobs.Corruption;
using Netcd.Server.Tests.Peers;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Tests.Corruption;

internal sealed class FakeCorruptionHost : ICorruptionHost
{
    public MemberId Id => TestMembers.Self;

    public IReadOnlyList<KeyValueHash> CompactionHashes { get; set; } = [];

    /// <summary>The hashes that this member returns, in order. The last one is repeated.</summary>
    internal Queue<KeyValueHash> Own { get; } = new();

    internal Func<long, IReadOnlyList<PeerHashReport>> Peers { get; set; } = _ => [];

    internal Refusal Read { get; set; }

    internal List<MemberId> Raised { get; } = [];

    public Task<HashResult> HashAsync(long revision)
    {
        var hash = Own.Count > 1 ? Own.Dequeue() : Own.Peek();
        return Task.FromResult(new HashResult(StoreStatus.Ok, hash, hash.Revision));
    }

    public Task<IReadOnlyList<PeerHashReport>> PeerHashesAsync(long revision) => Task.FromResult(Peers(revision));

    public Task<Refusal> ReadIndexAsync() => Task.FromResult(Read);

    public void RaiseCorrupt(MemberId member) => Raised.Add(member);
}
