using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary;

/// <summary>
/// The examples of docs/guides/client.md. Each is a part of a test here, so it compiles and works. After a change of an example,
/// change it in both files.
/// </summary>
public sealed partial class ClientPageTests
{
    private const string Source = "tests/Netcd.Conformance/ClientLibrary/ClientPageTests.cs";

    [Fact]
    public void Every_example_of_the_page_is_part_of_a_test()
    {
        var tests = Indentation().Replace(Read(Source), "");
        var examples = Example().Matches(Read("docs/guides/client.md")).Select(match => match.Groups["code"].Value).ToList();
        Assert.NotEmpty(examples);
        Assert.All(examples, code => Assert.Contains(Indentation().Replace(code, ""), tests, StringComparison.Ordinal));
    }

    [Fact]
    public void Options_name_endpoints_and_certificates()
    {
        var options = new EtcdClientOptions
        {
            Endpoints = ["https://10.0.0.1:2379", "https://10.0.0.2:2379", "https://10.0.0.3:2379"],
            Tls = new EtcdTlsOptions
            {
                CaFile = "/etc/kubernetes/pki/etcd/ca.crt",
                CertificateFile = "/etc/kubernetes/pki/apiserver-etcd-client.crt",
                KeyFile = "/etc/kubernetes/pki/apiserver-etcd-client.key",
            },
            CommandTimeout = TimeSpan.FromSeconds(5),
        };

        Assert.Equal(3, options.Endpoints.Count);
    }

    [Fact]
    public async Task A_connection_string_names_endpoints_and_a_user()
    {
        await using var client = new EtcdClient("https://10.0.0.1:2379,https://10.0.0.2:2379;Username=shop;Password='a;b';CommandTimeout=5");

        Assert.Equal((2, "a;b", TimeSpan.FromSeconds(5)), (client.Endpoints.Count, client.Options.Password, client.Options.CommandTimeout));
    }

    [Fact]
    public async Task Text_has_short_calls()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;
        await client.Kv.PutAsync("users/1", "Ada");

        string? name = await client.Kv.GetStringAsync("users/1"); // Null if the key does not exist.
        IReadOnlyDictionary<string, string> names = await client.Kv.GetStringsAsync("users/");

        Assert.Equal(("Ada", "Ada"), (name, names["users/1"]));
    }

    [Fact]
    public async Task Keys_are_written_and_read()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;

        await client.Kv.PutAsync("users/1", "Ada");
        await client.Kv.PutAsync("users/2", "Grace");
        var users = await client.Kv.GetAsync("users/", new GetOptions { IsPrefix = true });
        foreach (var pair in users.Kvs)
        {
            Console.WriteLine($"{pair.Key.ToStringUtf8()} = {pair.Value.ToStringUtf8()}");
        }

        Assert.Equal(["Ada", "Grace"], users.Kvs.Select(pair => pair.Value.ToStringUtf8()));
    }

    [Fact]
    public async Task A_transaction_writes_only_if_its_conditions_hold()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;

        // Creates the key only if it does not exist.
        var answer = await client.Kv.Txn()
            .If(Cmp.CreateRevision("config").EqualTo(0))
            .Then(Op.Put("config", "first"))
            .Else(Op.Get("config"))
            .CommitAsync();
        if (!answer.Succeeded)
        {
            Console.WriteLine($"exists: {answer.Responses[0].ResponseRange.Kvs[0].Value.ToStringUtf8()}");
        }

        Assert.True(answer.Succeeded);
    }

    [Fact]
    public async Task Software_transactional_memory_moves_an_amount()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;
        await client.Kv.PutAsync("from", "30");
        await client.Kv.PutAsync("to", "0");

        // Runs again if another client changes one of the keys in the meantime.
        await Stm.RunAsync(client, async stm =>
        {
            var from = int.Parse((await stm.GetAsync("from"))!.Value.ToString());
            var to = int.Parse((await stm.GetAsync("to"))!.Value.ToString());
            stm.Put("from", $"{from - 10}");
            stm.Put("to", $"{to + 10}");
        });

        Assert.Equal("20", (await client.Kv.GetAsync("from")).Kvs[0].Value.ToStringUtf8());
        Assert.Equal("10", (await client.Kv.GetAsync("to")).Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_watch_starts_after_a_list()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var seen = "";

        // Lists the keys, then receives every later change exactly once.
        var list = await client.Kv.GetAsync("users/", new GetOptions { IsPrefix = true });
        await client.Kv.PutAsync("users/3", "Edsger");
        var options = new WatchOptions { IsPrefix = true, StartRevision = list.Header.Revision + 1 };
        await foreach (var batch in client.Watch.WatchAsync("users/", options, stop.Token))
        {
            foreach (var change in batch.Events)
            {
                Console.WriteLine($"{change.Type} {change.Kv.Key.ToStringUtf8()}");
                seen += change.Kv.Key.ToStringUtf8();
            }

            break;
        }

        Assert.Equal("users/3", seen);
    }

    [Fact]
    public async Task A_key_with_a_lease_lives_as_long_as_its_process()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;

        // The key is deleted about 10 seconds after the process has died.
        var lease = await client.Leases.GrantAsync(10);
        await client.Kv.PutAsync("workers/1", "http://10.0.0.7", new PutOptions { Lease = lease.ID });
        await using var keepAlive = client.Leases.KeepAlive(lease.ID);

        Assert.False(keepAlive.Lost.IsCancellationRequested);
        Assert.Equal(["workers/1"], await one.KeysAsync("workers/"));
    }

    [Fact]
    public async Task A_lock_and_an_election_choose_one_process()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;

        await using (var held = await client.LockAsync("jobs", ttlSeconds: 10))
        {
            await WorkAsync(held.Lost); // Cancelled if the lock is lost.
        }

        Assert.Empty(await one.KeysAsync("jobs"));

        await using var session = await EtcdSession.OpenAsync(client, ttlSeconds: 10);
        await using var mutex = new EtcdLock(session, "jobs");
        await mutex.LockAsync();

        var election = new EtcdElection(session, "scheduler");
        await election.CampaignAsync("node-1"); // Returns when this process leads.
        await WorkAsync(session.Lost);
        await election.ResignAsync();

        Assert.Empty(await one.KeysAsync("scheduler"));
    }

    [Fact]
    public async Task Errors_are_told_apart_by_their_text()
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var client = one.Client;
        var revision = (await client.Kv.PutAsync("key", "value")).Header.Revision;
        await client.Kv.PutAsync("key", "newer");
        await client.Kv.CompactAsync(revision + 1);

        RangeResponse? answer = null;
        try
        {
            answer = await client.Kv.GetAsync("key", new GetOptions { Revision = revision });
        }
        catch (EtcdException problem) when (problem.Is(EtcdErrors.Compacted))
        {
            answer = await client.Kv.GetAsync("key"); // That revision is gone. Read the latest one.
        }
        catch (EtcdException problem) when (problem.Code == StatusCode.Unavailable)
        {
            Console.WriteLine($"no member can answer: {problem.Message}");
        }

        Assert.Equal("newer", answer?.Kvs[0].Value.ToStringUtf8());
    }

    private static Task WorkAsync(CancellationToken lost)
    {
        lost.ThrowIfCancellationRequested();
        return Task.CompletedTask;
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Fixtures.RepositoryRoot, file));

    [GeneratedRegex("```csharp\n(?<code>.*?)```", RegexOptions.Singleline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Example();

    [GeneratedRegex("^ +", RegexOptions.Multiline, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Indentation();
}
