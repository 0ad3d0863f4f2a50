using System.Net.Security;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Trust.Certificates;
using Netcd.TestKit;

namespace Netcd.Conformance.Trust;

/// <summary>
/// One Go member and two netcd members with mutual TLS everywhere, whose certificates the test supplies. Disposing kills
/// them.
/// </summary>
internal sealed class OwnPkiCluster : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public OwnPkiCluster()
    {
        Members = [Create("m1", ServerKind.Go), Create("m2", ServerKind.Netcd), Create("m3", ServerKind.Netcd)];
        foreach (var member in Members)
        {
            member.InitialCluster = string.Join(',', Members.Select(one => $"{one.Name}={one.PeerUrl}"));
        }
    }

    public IReadOnlyList<ManagedMember> Members { get; }

    /// <summary>The members' CA file. They read it when they start.</summary>
    public string CaFile => _directory.File("ca.crt");

    public static byte[] NameOf(string commonName) => DraftParts.Name("netcd", commonName);

    /// <summary>The file with the certificates and the key of a member or a client.</summary>
    public string PairFile(string name) => _directory.File($"{name}.pem");

    /// <summary>Replaces a pair in one step, so that no handshake sees a new certificate with an old key.</summary>
    public void WritePair(string name, params CertificateDraft[] chain)
    {
        var text = string.Concat(chain.Select(one => one.ToPem())) + Der.Pem("PRIVATE KEY", chain[0].Key.Pkcs8);
        File.WriteAllText(PairFile("next"), text);
        File.Move(PairFile("next"), PairFile(name), overwrite: true);
    }

    public async Task StartAsync()
    {
        foreach (var member in Members)
        {
            member.Launch();
        }

        // If one member ends, the others would wait for it in vain.
        await foreach (var start in Task.WhenEach(Members.Select(member => member.Server.WaitReadyAsync())))
        {
            await start;
        }
    }

    /// <summary>Runs an etcdctl with the pair "client", and returns its output.</summary>
    public async Task<string> CtlAsync(string program, ManagedMember member, params string[] arguments) =>
        (await RunCtlAsync(program, [member], arguments)).Success;

    /// <summary>Transfers the leadership, and waits until all members know the new leader.</summary>
    public Task MoveLeaderAsync(ManagedMember target) => Eventually.UntilAsync($"{target} does not lead", async () =>
    {
        var status = (await RunCtlAsync(Programs.GoEtcdctl, Members, ["endpoint", "status", "-w", "json"])).Success;
        using var document = System.Text.Json.JsonDocument.Parse(status);
        var statuses = document.RootElement.EnumerateArray()
            .ToDictionary(one => $"{one.GetProperty("Endpoint")}", one => one.GetProperty("Status"));
        var id = statuses[target.ClientUrl].GetProperty("header").GetProperty("member_id").GetUInt64();
        if (statuses.Values.All(one => one.TryGetProperty("leader", out var leader) && leader.GetUInt64() == id))
        {
            return true;
        }

        // The next round shows whether it worked.
        await RunCtlAsync(Programs.GoEtcdctl, Members, ["move-leader", $"{id:x}"]);
        return false;
    });

    public async ValueTask DisposeAsync()
    {
        foreach (var member in Members)
        {
            await member.DisposeAsync();
        }

        _directory.Dispose();
    }

    private Task<ProcessResult> RunCtlAsync(string program, IEnumerable<ManagedMember> members, string[] arguments) =>
        ProcessRunner.RunAsync(
            program,
            [
                $"--endpoints={string.Join(',', members.Select(member => member.ClientUrl))}", $"--cacert={CaFile}",
                $"--cert={PairFile("client")}", $"--key={PairFile("client")}", .. Etcdctl.Patience, .. arguments,
            ]);

    // The election timeout is long, so that a busy machine does not cost the cluster its leader.
    private ManagedMember Create(string name, ServerKind kind)
    {
        string[] TlsFlags(string prefix) =>
        [
            $"{prefix}cert-file={PairFile(name)}", $"{prefix}key-file={PairFile(name)}",
            $"{prefix}trusted-ca-file={CaFile}", $"{prefix}client-cert-auth",
        ];
        return new(
            name, _directory.File(name), "127.0.0.1", [], new SslClientAuthenticationOptions(),
            [.. TlsFlags("--"), .. TlsFlags("--peer-"), "--election-timeout=5000", "--unsafe-no-fsync"])
        {
            Kind = kind,
        };
    }
}
