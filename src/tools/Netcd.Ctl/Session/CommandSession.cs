using System.Security.Cryptography;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.CommandLine.Start;
using Netcd.Commands;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Printing;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.Recording;

namespace Netcd.Ctl.Session;

/// <summary>
/// The printer and the connections of a command. Clients are created on demand and disposed with the session.
/// </summary>
internal sealed class CommandSession : IAsyncDisposable
{
    private readonly Invocation _invocation;
    private readonly AttemptLog _log;
    private readonly List<EtcdClient> _clients = [];
    private EtcdClientOptions _options;

    private CommandSession(Invocation invocation, EtcdClientOptions options, AttemptLog log, Printer printer)
    {
        _invocation = invocation;
        _options = options;
        _log = log;
        Printer = printer;
    }

    public Printer Printer { get; }

    public ProgramConsole Console => _invocation.Console;

    /// <summary>The cluster's endpoints, from a flag, the environment or DNS.</summary>
    public IReadOnlyList<string> Endpoints => _options.Endpoints;

    /// <summary>The cluster to which the endpoints belong; empty if the command line gave no reason to ask.</summary>
    public string ClusterId { get; private set; } = "";

    public TimeSpan CommandTimeout => _invocation.Duration(GlobalFlags.CommandTimeout);

    /// <summary>Runs the body of a command. An error of the cluster ends the program with the error's text.</summary>
    /// <param name="errorCode">The exit code for such an error.</param>
    public static async Task RunAsync(
        Invocation invocation, Func<CommandSession, Task> body, int errorCode = ExitCodes.Error)
    {
        await using var session = await OpenAsync(invocation);
        try
        {
            await body(session);
        }
        catch (EtcdException problem)
        {
            await NodeFlag.SuggestAsync(invocation);
            throw new ExitException(errorCode, problem.Message);
        }
    }

    /// <param name="exempt">Environment variables that the command reads itself.</param>
    public static async Task<CommandSession> OpenAsync(Invocation invocation, params string[] exempt)
    {
        InheritedFlags.Apply(invocation, exempt);
        await NodeFlag.ApplyAsync(invocation);
        if (invocation.Bool(GlobalFlags.Debug))
        {
            foreach (var flag in invocation.Command.InheritedFlags().Shown.Where(one => one.Name != GlobalFlags.Token))
            {
                invocation.Console.WriteErrorLine($"{InheritedFlags.Variable(flag.Name)}={flag.Text}");
            }
        }

        var endpoints = await DiscoveredEndpoints.ReadAsync(invocation);
        var options = ClientSettings.Read(invocation, endpoints);
        var log = new AttemptLog(invocation.Console, options.Tls);
        options = options with { AttemptFailed = attempt => log.Write("etcd-client", attempt) };
        var printer = Printer.Create(
            invocation.Text(GlobalFlags.WriteOut), invocation.Bool(GlobalFlags.Hex), invocation.Console);
        var session = new CommandSession(invocation, options, log, printer);
        if (new TargetCheck(invocation, options) is { IsNeeded: true } check)
        {
            await session.CheckedOptionsAsync();
            session._options = options with { Endpoints = await check.RunAsync() };
            session.ClusterId = check.ClusterId;
        }

        return session;
    }

    /// <summary>A <see cref="StoreOpener"/> for the cluster that the global flags name.</summary>
    public static async ValueTask<IStoreReader> OpenStoreAsync(Invocation invocation) =>
        await OpenReaderAsync(invocation);

    public static async Task<ClusterReader> OpenReaderAsync(Invocation invocation)
    {
        var session = await OpenAsync(invocation);
        try
        {
            return await ClusterReader.ConnectAsync(session._options, new ClusterReaderOptions
            {
                Timeout = session.CommandTimeout,
                ReadableKeys = [.. invocation.Arguments.Select(static argument => ArgumentBytes.Bytes(argument))],
                Warn = text => invocation.Console.WriteErrorLine($"Warning: {text}"),
                Connect = options => session.ConnectAsync(options),
            });
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Returns the options for a library that makes its own clients, after checking the files in them.
    /// </summary>
    public async Task<EtcdClientOptions> CheckedOptionsAsync()
    {
        // A client connects only for a call. The endpoint stands in for the given ones, which may be malformed.
        var endpoint = _options.Endpoints.Any(IsTls) ? "https://localhost:2379" : "localhost:2379";
        await ConnectAsync(_options with { Endpoints = Endpoints.Count > 0 ? [endpoint] : [], Username = null });
        return _options;
    }

    /// <summary>Returns a client for all endpoints whose calls have no time limit.</summary>
    public Task<EtcdClient> ConnectAsync() => ConnectAsync(_options);

    /// <summary>Returns a client for one endpoint. Upstream gives some clients other names in the log.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="logger">The client's name in the log.</param>
    /// <param name="loginErrorCode">The exit code if the user cannot log in.</param>
    public Task<EtcdClient> ConnectAsync(
        string endpoint, string logger, int loginErrorCode = ExitCodes.BadConnection) => ConnectAsync(
        _options with
        {
            Endpoints = [endpoint],
            AttemptFailed = attempt => _log.Write(logger, attempt),
        },
        loginErrorCode);

    /// <summary>Returns a client for all endpoints whose calls have the time limit of --command-timeout.</summary>
    public async Task<EtcdClient> ConnectTimedAsync() => (await ConnectAsync()).WithTimeout(CommandTimeout);

    /// <summary>Returns a client for the recorder, which handles all errors itself, so none is logged.</summary>
    public async Task<EtcdClient> ConnectRecorderAsync() =>
        (await ConnectAsync(ClusterReader.ForReading(_options, Recorder.ReceiveBytesMax, static _ => true)))
            .WithTimeout(CommandTimeout);

    /// <summary>Returns a client for one endpoint.</summary>
    public Task<EtcdClient> ConnectToAsync(string endpoint) => ConnectAsync(_options with { Endpoints = [endpoint] });

    /// <summary>Returns a client with the given options, e.g. for another cluster.</summary>
    public async Task<EtcdClient> ConnectAsync(
        EtcdClientOptions options, int loginErrorCode = ExitCodes.BadConnection)
    {
        if (options.Endpoints.Count == 0)
        {
            throw new ExitException(ExitCodes.BadConnection, "etcdclient: no available endpoints");
        }

        if (options.Tls is not null || options.Endpoints.Any(IsTls))
        {
            OpenSsl.Require();
        }

        EtcdClient client;
        try
        {
            client = CertificateFiles.CreateClient(options);
        }
        catch (UriFormatException problem)
        {
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
        catch (Exception problem) when (problem is ArgumentException or CryptographicException)
        {
            throw new ExitException(ExitCodes.BadArguments, problem.Message);
        }

        // Go's etcdctl prints no such warning, and scripts may read the error output.
        if (_clients.Count == 0 && _invocation.Console.IsErrorTerminal)
        {
            foreach (var warning in client.Warnings)
            {
                _invocation.Console.WriteErrorLine($"Warning: {warning}");
            }
        }

        _clients.Add(client);
        if (options is { Username.Length: > 0, Password.Length: > 0 })
        {
            await LogInAsync(client, loginErrorCode);
        }

        return client;
    }

    /// <summary>
    /// Leaves the connections to the end of the process, as Go's etcdctl does. Closing them throws several exceptions
    /// inside the framework, which a short command feels.
    /// </summary>
    public void LeaveOpen()
    {
        if (Console.IsOfProcess)
        {
            _clients.Clear();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }
    }

    // Without a flag for TLS, the endpoint's scheme decides.
    private static bool IsTls(string endpoint) =>
        endpoint.StartsWith("https:", StringComparison.Ordinal)
        || endpoint.StartsWith("unixs:", StringComparison.Ordinal);

    // Wrong credentials are reported as a connection error, before the command makes its own call.
    private static async Task LogInAsync(EtcdClient client, int errorCode)
    {
        try
        {
            await client.LogInAsync();
        }
        catch (EtcdException problem)
        {
            throw new ExitException(errorCode, problem.Message);
        }
    }
}
