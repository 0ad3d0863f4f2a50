using Netcd.Base;
using Netcd.Client;

namespace Netcd.Recording.Tests.Seeded;

/// <summary>Runs random operations on a cluster and on its model.</summary>
internal sealed class ModelledCluster(RevertibleCluster cluster, Prng random)
{
    private const long TtlSeconds = 100_000;

    private (List<int> History, long Compacted)? _saved;
    private List<Operation> _sinceSaved = [];
    private long _compacted;

    private enum Kind
    {
        Put,
        PutWithLease,
        DeletePrefix,
        Grant,
        Revoke,
        ToggleUser,
    }

    /// <summary>All states that the cluster has had, in that order.</summary>
    public List<ModelState> States { get; } = [ModelState.Empty];

    /// <summary>The indexes of the states that lead to the present one.</summary>
    public List<int> History { get; private set; } = [0];

    public ModelState Now => States[^1];

    private EtcdClient Client => cluster.Client;

    public async Task WorkAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var kind = random.Next(20) switch
            {
                < 10 => Kind.Put,
                < 13 => Kind.PutWithLease,
                < 15 => Kind.DeletePrefix,
                < 17 => Kind.Grant,
                < 19 => Kind.Revoke,
                _ => Kind.ToggleUser,
            };
            await RunAsync(new Operation(kind, $"{(char)('a' + random.Next(3))}{random.Next(3)}", random.Next(100, 1000)));
        }
    }

    public async Task CompactAsync(long revision)
    {
        if (revision > _compacted && revision <= Now.Revision)
        {
            await Client.Kv.CompactAsync(_compacted = revision);
        }
    }

    public async Task SaveAsync()
    {
        await cluster.SaveAsync();
        (_saved, _sinceSaved) = (([.. History], _compacted), []);
    }

    /// <summary>Goes back, and usually repeats the operations with one other value, as a corrected script does.</summary>
    public async Task RollBackAsync()
    {
        if (_saved is not var (history, compacted))
        {
            return;
        }

        await cluster.RollBackAsync();
        var again = random.Percent(80) ? _sinceSaved : [];
        (History, _compacted, _sinceSaved) = ([.. history], compacted, []);
        Add(States[history[^1]]);
        var changed = again.FindIndex(static one => one.Kind == Kind.Put);
        foreach (var (index, operation) in again.Index())
        {
            await RunAsync(index == changed ? operation with { Number = random.Next(100, 1000) } : operation);
        }
    }

    private async Task RunAsync(Operation operation)
    {
        _sinceSaved.Add(operation);
        var (kind, key, number) = operation;
        var lease = Now.Leases.Count == 0 ? 0 : Now.Leases[number % Now.Leases.Count];
        switch (kind)
        {
            case Kind.Put or Kind.PutWithLease:
                lease = kind == Kind.Put ? 0 : lease;
                await Client.Kv.PutAsync(key, $"{number}", new PutOptions { Lease = lease });
                Add(Now.Put(key, $"{number}", lease));
                break;
            case Kind.DeletePrefix:
                await Client.Kv.DeleteAsync(key[..1], new DeleteOptions { IsPrefix = true });
                Add(Now.Delete(one => one.Key[0] == key[0]));
                break;
            case Kind.Grant:
                lease = History.Max(index => States[index].Leases.Max) + 1;
                await Client.Leases.GrantAsync(TtlSeconds, lease);
                Add(Now with { Leases = Now.Leases.Add(lease) });
                break;
            case Kind.Revoke when lease != 0:
                await Client.Leases.RevokeAsync(lease);
                Add(Now.Delete(one => one.Lease == lease) with { Leases = Now.Leases.Remove(lease) });
                break;
            case Kind.ToggleUser when Now.Users.Contains(key):
                await Client.Auth.UserDeleteAsync(key);
                Add(Now with { Users = Now.Users.Remove(key) });
                break;
            case Kind.ToggleUser:
                await Client.Auth.UserAddAsync(key, "password");
                Add(Now with { Users = Now.Users.Add(key) });
                break;
        }
    }

    private void Add(ModelState state)
    {
        History.Add(States.Count);
        States.Add(state);
    }

    private sealed record Operation(Kind Kind, string Key, int Number);
}
