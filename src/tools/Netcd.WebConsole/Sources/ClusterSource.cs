using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Grpc;
using Netcd.Inspect.Access;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.Live.Observing;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sources;

/// <summary>A running cluster. Each question gets a reader of its own, which later questions use again.</summary>
/// <param name="options">How to connect.</param>
/// <param name="timeout">The time limit of each call.</param>
/// <param name="commands">How the user named the cluster.</param>
/// <param name="objects">How to decode objects.</param>
public sealed class ClusterSource(
    EtcdClientOptions options, TimeSpan timeout, CommandText commands, ObjectSettings objects) : ConsoleSource(objects)
{
    // This counts bytes on the wire. Small events take six times as much memory.
    private const int WatchBytesMax = 1 << 20;

    private readonly ConcurrentStack<Lent> _idle = [];

    /// <summary>Whether pages may write keys.</summary>
    public bool AllowsWrites { get; init; }

    /// <summary>The rules of <c>doctor</c> whose warnings count as notes.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>Where to look for metrics that a client port does not serve.</summary>
    public MetricsAddresses Metrics { get; init; } = MetricsAddresses.Usual;

    /// <summary>A backup of the cluster, for the time machine; null if there is none. It is disposed here.</summary>
    public FileSource? Backup { get; init; }

    /// <summary>Returns the value of a variable, for the settings of a proxy.</summary>
    public Func<string, string?> Environment { get; init; } = static _ => null;

    internal override string Name => string.Join(',', options.Endpoints.Select(EndpointText.WithoutCredentials));

    internal EtcdClientOptions Options { get; } = options with { AttemptFailed = null, WatchBytesMax = WatchBytesMax };

    internal TimeSpan Timeout => timeout;

    /// <summary>Limits the pages that follow changes, each of which has a watch of its own.</summary>
    internal SemaphoreSlim Watches { get; } = new(8);

    internal SemaphoreSlim ClientSamples { get; } = new(1);

    internal CommandText Commands => commands;

    internal RevisionClock Clock { get; } = new(TimeProvider.System);

    internal override FileSource? Second => Backup;

    private PulseAnswers Pulse { get; } = new();

    private IdentityAnswers Identity { get; } = new();

    internal override IEnumerable<ApiRoute> Routes() =>
    [
        .. base.Routes(),
        new("doctor", question => DoctorAnswers.OfClusterAsync(question, this)),
        new("identity", question => Identity.AnswerAsync(question, this)),
        new("pulse", question => Pulse.AnswerAsync(question, this)),
        new("clients", question => ClientAnswers.ListAsync(question, this)),
        new("recent", question => LiveAnswers.FollowAsync(question, this)),
        new("restore-plan", question => RestoreAnswers.PlanAsync(question, this)),
        Write("restore", question => RestoreAnswers.WriteAsync(question, this)),
        new("revert-plan", question => RevertAnswers.PlanAsync(question, this)),
        Write("revert", question => RevertAnswers.WriteAsync(question, this)),
        new("draft", question => new EditAnswers(question, this).DraftAsync()),
        new("edit-plan", question => new EditAnswers(question, this).PlanAsync()) { IsPost = true },
        Write("edit", question => new EditAnswers(question, this).WriteAsync()),
    ];

    internal override Task RunAsync(CancellationToken stop) => Clock.RunAsync(this, stop);

    internal override async Task<IAccessReader> AccessAsync(Question question) =>
        new ClusterAccess((ClusterReader)await question.BorrowAsync(isScan: false));

    internal override JsonObject Describe() => new()
    {
        ["kind"] = "cluster",
        ["name"] = Name,
        ["canWrite"] = AllowsWrites,
        ["backup"] = Backup?.Describe(),
    };

    internal override async ValueTask<IStoreReader> BorrowAsync(Question question)
    {
        if (!_idle.TryPop(out var lent))
        {
            lent = new Lent();
            lent.Reader = await ConnectAsync(new ClusterReaderOptions
            {
                ReadableKeys = lent.ReadableKeys,
                Warn = text => lent.Question?.Warn(text),
            });
        }

        lent.Question = question;
        (lent.ReadableKeys[0], lent.ReadableKeys[1]) = (question.Bytes("key"), question.Bytes("prefix"));
        question.AtEnd(() =>
        {
            lent.Question = null;
            _idle.Push(lent);
        });
        return lent.Reader;
    }

    /// <summary>Returns a new reader, which needs little memory. The caller disposes it.</summary>
    internal Task<ClusterReader> ConnectAsync(ClusterReaderOptions settings) => ClusterReader.ConnectAsync(
        Options,
        settings with
        {
            Timeout = timeout,
            HasSmallPages = true,
            RepeatsWarnings = true,
            Connect = static one => Task.FromResult(new EtcdClient(one with { WatchBytesMax = WatchBytesMax })),
        });

    internal override string? Command(ShellLine line) => Command(line, clusterId: "");

    /// <summary>Returns a command that changes only the cluster that has answered.</summary>
    internal string? Command(ShellLine line, string clusterId) =>
        line.Text() is { } text ? commands.For(clusterId).Etcdctl(text) : null;

    internal override RefusalException? Explain(Exception problem) =>
        (problem as EtcdException ?? problem.InnerException as EtcdException) switch
        {
            null => base.Explain(problem),
            var cause when cause is CompactedException || cause.Is(EtcdErrors.Compacted) =>
                new(StatusCodes.Status410Gone, "compacted", problem.Message),
            var cause when IsLoginFailure(cause) => new(StatusCodes.Status502BadGateway, "credentials", cause.Message),
            { Code: StatusCode.PermissionDenied } => new(StatusCodes.Status502BadGateway, "denied", problem.Message),
            { Code: StatusCode.Unavailable or StatusCode.DeadlineExceeded } cause => Unanswered(cause),
            _ => new(StatusCodes.Status502BadGateway, "store", problem.Message),
        };

    private protected override async ValueTask CloseAsync()
    {
        while (_idle.TryPop(out var lent))
        {
            await lent.Reader.DisposeAsync();
        }

        await Pulse.DisposeAsync();
        await (Backup?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private static bool IsLoginFailure(EtcdException problem) => problem.Code == StatusCode.Unauthenticated
        || problem.Is(EtcdErrors.AuthFailed) || problem.Is(EtcdErrors.UserEmpty);

    // Every route that changes the cluster is made here.
    private ApiRoute Write(string name, Func<Question, Task> write)
    {
        return new ApiRoute(name, AnswerAsync) { IsPost = true };

        async Task AnswerAsync(Question question)
        {
            if (!AllowsWrites)
            {
                throw new RefusalException(
                    StatusCodes.Status403Forbidden, "forbidden", "the console only reads: start it with --allow-write");
            }

            try
            {
                await write(question);
            }
            finally
            {
                Answers.Clear();
            }
        }
    }

    private RefusalException Unanswered(EtcdException problem) => ConnectionTrouble.Of(problem, Options) switch
    {
        { Kind: FailureKind.ClientCertificate } failure =>
            new(StatusCodes.Status502BadGateway, "credentials", failure.Text),
        var failure => new(StatusCodes.Status504GatewayTimeout, "unreachable", failure.Text),
    };

    /// <summary>A reader, with what changes from one question to the next.</summary>
    private sealed class Lent
    {
        // Set right after the options that refer to this object.
        public ClusterReader Reader { get; set; } = null!;

        public ReadOnlyMemory<byte>[] ReadableKeys { get; } = new ReadOnlyMemory<byte>[2];

        public Question? Question { get; set; }
    }
}
