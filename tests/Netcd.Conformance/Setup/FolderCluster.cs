using Netcd.Client;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Setup;

/// <summary>
/// A cluster from <c>etcdutl init</c>, run as an operator would: the members read copies of their folders, and the tools
/// get their settings from <c>admin/env</c>. The members a, b, c … listen on 127.0.0.1, 127.0.0.2, 127.0.0.3 ….
/// </summary>
internal sealed class FolderCluster(ServerKind kind) : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly int _clientPort = FreePorts.Take();
    private readonly int _peerPort = FreePorts.Take();
    private readonly Dictionary<char, EtcdServer> _servers = [];

    /// <summary>Whether the members have <see cref="ClusterOptions.SteadyLeader"/>.</summary>
    public bool HasSteadyLeader { get; init; }

    public string Folder => _directory.File("my cluster");

    public EtcdServer this[char name] => _servers[name];

    public static string Host(char name) => $"127.0.0.{name - 'a' + 1}";

    public string ClientUrl(char name) => $"https://{Host(name)}:{_clientPort}";

    public string PeerUrl(char name) => $"https://{Host(name)}:{_peerPort}";

    public string DataDirectory(char name) => _directory.File($"data/{name}");

    /// <summary>Returns what init has printed.</summary>
    public async Task<string> InitAsync(string names)
    {
        var printed = (await ProcessRunner.RunAsync(
            Programs.NetcdUtl,
            [
                "init", $"--members={string.Join(',', names.Select(name => $"{name}={Host(name)}"))}", $"--out={Folder}",
                $"--client-port={_clientPort}", $"--peer-port={_peerPort}", $"--config-root={_directory.File("machines")}",
                $"--data-root={_directory.File("data")}",
            ])).Success;
        await StartAsync(names);
        return printed;
    }

    /// <summary>Copies a member's folder to its machine, file by file as rsync does.</summary>
    public void Copy(char name)
    {
        var target = Directory.CreateDirectory(_directory.File($"machines/{name}")).FullName;

        // A guided command may be rewriting the folder. Its staged files vanish when they take their real names.
        foreach (var file in Directory.GetFiles($"{Folder}/{name}").Where(path => !path.EndsWith(".unfinished", StringComparison.Ordinal)))
        {
            File.Copy(file, $"{target}/.copy", overwrite: true);
            if (HasSteadyLeader && Path.GetFileName(file) == "etcd.yaml")
            {
                File.AppendAllLines($"{target}/.copy", [ClusterOptions.SteadyLeader[2..].Replace("=", ": ", StringComparison.Ordinal)]);
            }

            File.Move($"{target}/.copy", $"{target}/{Path.GetFileName(file)}", overwrite: true);
        }
    }

    /// <summary>Copies the folders of members, starts them, and waits until they serve clients.</summary>
    public async Task StartAsync(string names)
    {
        foreach (var name in names)
        {
            await LaunchAsync(name);
        }

        await Task.WhenAll(names.Select(name => _servers[name].WaitReadyAsync()));
    }

    public async Task LaunchAsync(char name)
    {
        await KillAsync(name.ToString());
        Copy(name);
        _servers[name] = EtcdServer.Launch(kind, ClientUrl(name), $"--config-file={_directory.File($"machines/{name}/etcd.yaml")}");
    }

    public Task KillAsync(string names) =>
        Task.WhenAll(names.Where(_servers.ContainsKey).Select(name => _servers[name].DisposeAsync().AsTask()));

    /// <summary>Returns the arguments of a shell that reads the administrator's settings, and then runs a program.</summary>
    public string[] AsAdmin(string program, IEnumerable<string> arguments, string? names = null) =>
    [
        "-c", $". \"$0\" && export XDG_STATE_HOME=\"$1\" ETCDCTL_ENDPOINTS=\"${{2:-$ETCDCTL_ENDPOINTS}}\" && shift 2 && exec \"$@\"",
        $"{Folder}/admin/env", _directory.File("state"), string.Join(',', (names ?? "").Select(ClientUrl)), program, .. arguments,
    ];

    public Task<ProcessResult> CtlAsync(params string[] arguments) => ProcessRunner.RunAsync("sh", AsAdmin(Programs.NetcdCtl, arguments));

    /// <summary>Starts an etcdctl that waits for the operator.</summary>
    public GuidedCommand Guide(params string[] arguments) => new(AsAdmin(Programs.NetcdCtl, arguments));

    public async Task<string> IdAsync(char name) =>
        (await CtlAsync("member", "list")).Success.Split('\n').Single(row => row.Contains(PeerUrl(name), StringComparison.Ordinal)).Split(',')[0];

    public async Task<bool> IsLeaderAsync(char name)
    {
        await using var client = NewClient($"{name}");
        var status = await client.Maintenance.StatusAsync(ClientUrl(name));
        return status.Leader == status.Header.MemberId;
    }

    /// <summary>Returns the members as "a b c?", where the question mark is a learner's.</summary>
    public async Task<string> MembersAsync() => string.Join(
        ' ',
        (await CtlAsync("member", "list")).Success.TrimEnd().Split('\n').Select(row => row.Split(", "))
            .Select(row => row[2] + (row[^1] == "true" ? "?" : "")).Order(StringComparer.Ordinal));

    /// <summary>Starts a member on an empty data directory, when the command asks for that.</summary>
    public async Task StartWhenAskedAsync(GuidedCommand command, char name)
    {
        await command.WaitForAsync($"Start {name} now");
        await KillAsync(name.ToString());
        if (Directory.Exists(DataDirectory(name)))
        {
            Directory.Delete(DataDirectory(name), recursive: true);
        }

        await LaunchAsync(name);
    }

    public Task<ProcessResult> RecoverAsync(char name, params string[] flags) =>
        ProcessRunner.RunAsync(Programs.NetcdUtl, ["recover", $"--data-dir={DataDirectory(name)}", .. flags]);

    public Task<ProcessResult> CertsAsync(params string[] arguments) =>
        ProcessRunner.RunAsync(Programs.NetcdUtl, ["certs", .. arguments, $"--dir={Folder}"]);

    public EtcdClient NewClient(string names, string client = "admin") => new(new EtcdClientOptions
    {
        Endpoints = [.. names.Select(ClientUrl)],
        DialTimeout = TimeSpan.FromSeconds(30),
        CommandTimeout = TimeSpan.FromSeconds(30),
        Tls = new EtcdTlsOptions
        {
            CaFile = $"{Folder}/{client}/client-ca.crt",
            CertificateFile = $"{Folder}/{client}/client.pem",
            KeyFile = $"{Folder}/{client}/client.pem",
        },
    });

    /// <summary>Waits until real etcdctl finds each of the members healthy.</summary>
    public Task WaitHealthyAsync(string names) => Eventually.UntilAsync($"{names} are not healthy", async () =>
        (await ProcessRunner.RunAsync("sh", AsAdmin(Programs.GoEtcdctl, ["endpoint", "health"], names))).ExitCode == 0);

    public async ValueTask DisposeAsync()
    {
        await KillAsync(new string([.. _servers.Keys]));
        _directory.Dispose();
        FreePorts.Return(_clientPort);
        FreePorts.Return(_peerPort);
    }
}
