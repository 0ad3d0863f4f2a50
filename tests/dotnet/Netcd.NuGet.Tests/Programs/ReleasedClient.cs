// This program uses Netcd.Client as of commit ad60cca. Do not change it: if it fails, the library has broken its users.
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

await using var client = new EtcdClient(
    new EtcdClientOptions { Endpoints = [args[0]], CommandTimeout = TimeSpan.FromSeconds(30) });

PutResponse first = await client.Kv.PutAsync("users/1", "Ada");
await client.InNamespace("users/").Kv.PutAsync("2", "Grace");
RangeResponse users = await client.Kv.GetAsync("users/", new GetOptions { IsPrefix = true });
Console.WriteLine($"keys: {string.Join(' ', users.Kvs.Select(pair => pair.Value.ToStringUtf8()))}");
Console.WriteLine($"deleted: {(await client.Kv.DeleteAsync("users/2")).Deleted}");

TxnResponse txn = await client.Kv.Txn()
    .If(Cmp.CreateRevision("users/1").EqualTo(0))
    .Then(Op.Put("users/1", "nobody"))
    .Else(Op.Get("users/1"))
    .CommitAsync();
Console.WriteLine($"transaction: {txn.Succeeded} {txn.Responses[0].ResponseRange.Kvs[0].Value.ToStringUtf8()}");
await Stm.RunAsync(client, async stm => stm.Put("copy", $"{await stm.GetAsync("users/1")}!"));
Console.WriteLine($"stm: {(await client.Kv.GetAsync("copy")).Kvs[0].Value.ToStringUtf8()}");

var since = new WatchOptions { IsPrefix = true, StartRevision = first.Header.Revision };
await foreach (var change in client.Watch.WatchAsync("users/", since).SelectMany(batch => batch.Events).Take(3))
{
    Console.WriteLine($"watch: {change.Type} {change.Kv.Key.ToStringUtf8()}");
}

var lease = await client.Leases.GrantAsync(60);
await client.Kv.PutAsync("worker", "alive", new PutOptions { Lease = lease.ID });
await using (LeaseKeepAlive keepAlive = client.Leases.KeepAlive(lease.ID))
{
    Console.WriteLine($"lease: {(await keepAlive.ReadAllAsync().FirstAsync()).TTL}");
}

await client.Leases.RevokeAsync(lease.ID);
Console.WriteLine($"revoked: {(await client.Kv.GetAsync("worker")).Count}");

await using var one = await EtcdSession.OpenAsync(client, ttlSeconds: 60);
await using var two = await EtcdSession.OpenAsync(client, ttlSeconds: 60);
var mutex = new EtcdLock(one, "jobs");
await mutex.LockAsync();
Console.WriteLine($"lock while held: {await new EtcdLock(two, "jobs").TryLockAsync()}");
await mutex.UnlockAsync();
Console.WriteLine($"lock when free: {await new EtcdLock(two, "jobs").TryLockAsync()}");

var election = new EtcdElection(one, "scheduler");
await election.CampaignAsync("one");
var successor = new EtcdElection(two, "scheduler").CampaignAsync("two");
Console.WriteLine($"leader: {(await election.LeaderAsync()).Kvs[0].Value.ToStringUtf8()}");
await election.ResignAsync();
await successor;
Console.WriteLine($"leader: {(await election.LeaderAsync()).Kvs[0].Value.ToStringUtf8()}");

await client.Kv.CompactAsync(txn.Header.Revision);
try
{
    await client.Kv.GetAsync("users/1", new GetOptions { Revision = first.Header.Revision });
}
catch (EtcdException problem) when (problem.Is(EtcdErrors.Compacted) && problem.Code == StatusCode.OutOfRange)
{
    Console.WriteLine($"error: {problem.Message}");
}

try
{
    await client.Watch.WatchAsync("users/", since).FirstAsync();
}
catch (CompactedException problem)
{
    Console.WriteLine($"watch compacted at: {problem.CompactRevision}");
}
