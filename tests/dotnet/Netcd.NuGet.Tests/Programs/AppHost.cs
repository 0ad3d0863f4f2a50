using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Netcd.Aspire.Hosting;
using Netcd.Client;

var file = Path.GetTempFileName();
var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });
builder.Services.AddLogging(logging => logging.ClearProviders());
var etcd = builder.AddEtcd("etcd");
builder.AddEtcd("wrong", new() { Flags = ["--no-such-flag"] });
builder.AddExecutable("shop", "sh", "/", "-c", $"printenv ConnectionStrings__etcd > {file}").WithReference(etcd).WaitFor(etcd);
await using var app = builder.Build();
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
await app.StartAsync(limit.Token);

await app.ResourceNotifications.WaitForResourceAsync("shop", KnownResourceStates.Finished, limit.Token);
await using var client = new EtcdClient(File.ReadAllText(file).Trim()).WithFailFast();
var members = await client.Cluster.MemberListAsync();
Console.WriteLine($"the program got the cluster's endpoints: {members.Members[0].ClientURLs[0] == client.Endpoints[0]}");
Console.WriteLine($"wrong: {await app.ResourceNotifications.WaitForResourceAsync("wrong", KnownResourceStates.TerminalStates, limit.Token)}");

await app.StopAsync(limit.Token);
try
{
    await client.Kv.GetAsync("k");
}
catch (EtcdException problem)
{
    Console.WriteLine($"after the stop: {problem.Code}");
}
