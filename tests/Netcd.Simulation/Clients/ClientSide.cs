using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Checking;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;
using Netcd.TestKit;

namespace Netcd.Simulation.Clients;

/// <summary>What all clients of a run share: the model, the checks, and the way to make a checked call.</summary>
internal sealed class ClientSide
{
    private readonly WriteCheck _writes;
    private readonly OddEncoder _odd;
    private readonly AccessLogCheck _accessLog;
    private int _calls;

    public ClientSide(World world, Prng prng)
    {
        World = world;
        Prng = prng;
        Plan = new ClientPlan(world.Setup, prng.Fork());
        world.ChangesMembers = Plan.Has(ClientAction.ChangeMembers);
        Network = new ClientNetwork(world, prng.Fork());
        Judge = new AnswerJudge(world, Model);
        world.Cluster.Sending += Judge.NoteHandOver;
        Reads = new ReadCheck(Model, Judge);
        Leases = new LeaseCheck(world, Model, Judge, Network);
        _writes = new WriteCheck(Model, Judge, new KeyLimitCheck(world, Model, Judge), prng.Fork());
        _odd = new OddEncoder(prng.Fork());
        Log = new LogCheck(world, Model, Judge, _writes, Leases);
        NewClusters = new NewClusterCheck(world, Model, prng.Fork());
        Recoveries = new RecoverCheck(world, Model, NewClusters, new Prng(world.Seed + 1));
        Root = Plan.HasUsers ? new SimCaller(ModelAuth.Root) : SimCaller.Nobody;
        world.Cluster.Applying += (run, entry) =>
        {
            if (!run.Member.State.LacksDatabase)
            {
                Log.OnApplying(Network.LinkOf(run), entry);
            }
        };
        _accessLog = new AccessLogCheck(world, Model);
        world.Cluster.AccessLines += _accessLog.OnLines;
        new DowngradeCheck(world, Model).Start();
    }

    public World World { get; }

    public Prng Prng { get; }

    public ClientPlan Plan { get; }

    public EtcdModel Model { get; } = new();

    public ClientNetwork Network { get; }

    public AnswerJudge Judge { get; }

    public ReadCheck Reads { get; }

    public LeaseCheck Leases { get; }

    public LogCheck Log { get; }

    public NewClusterCheck NewClusters { get; }

    public RecoverCheck Recoveries { get; }

    /// <summary>Has root's certificate if the run has users.</summary>
    public SimCaller Root { get; }

    /// <summary>Whether clients begin nothing new.</summary>
    public bool IsWindingDown { get; set; }

    /// <summary>The number of operations that have not ended.</summary>
    public int Running { get; private set; }

    /// <summary>The members that take calls, including learners and those that are cut off or removed.</summary>
    public List<MemberLink> Serving => Network.Links.FindAll(static link => link.Run.IsServing);

    /// <summary>Runs work beside the caller's. The run waits for it before its last checks.</summary>
    public void Start(Func<Task> work) => _ = World.GuardAsync(async () =>
    {
        Running++;
        await work();
        Running--;
    });

    /// <summary>Waits, but not for long after the clients were told to wind down.</summary>
    public async Task PauseAsync(TimeSpan time)
    {
        var left = World.Setup.Duration - World.Now;
        await World.DelayAsync(time < left ? time : left + TimeSpan.FromMilliseconds(1) is { Ticks: > 0 } rest ? rest : TimeSpan.FromMilliseconds(1));
    }

    public ClientCall NewCall(SimCaller caller, MemberLink link, IMessage request, ApiMethod? method = null) =>
        new(++_calls, caller, link, method ?? ApiMethod.Of(request), request)
        {
            SentAt = World.Now,
            SentIndex = Model.Index,
            ShownRevision = Judge.ShownBy(link.Run.Machine),
        };

    /// <summary>Sometimes gives a request that stays out of the log an odd encoding.</summary>
    public ClientCall Encoded(ClientCall call, int? oddPercent = null)
    {
        call.Payload = Prng.Percent(oddPercent ?? Plan.OddPercent) ? _odd.Encode(call.Request) : null;
        return call;
    }

    /// <summary>Makes and checks a call that goes through the log. Returns the model's answer if the client got it.</summary>
    public async Task<IMessage?> WriteAsync(ClientCall call)
    {
        var isOdd = call.Request is PutRequest or DeleteRangeRequest or TxnRequest or LeaseGrantRequest && Prng.Percent(Plan.OddPercent);
        if (_writes.Expect(call, isOdd) is not { } write)
        {
            return null;
        }

        await Network.CallAsync(call);
        _writes.Check(write);
        _accessLog.OnAnswered(call);
        return call.Status is { IsOK: true } ? write.Answer?.Response : null;
    }

    /// <summary>Makes and checks a Range, or a Txn that only reads.</summary>
    public async Task ReadAsync(ClientCall call)
    {
        call.IsLinearizable = call.Request is TxnRequest txn
            ? ModelValidation.Both(txn).Any(static operation => !operation.RequestRange.Serializable)
            : call.Request is RangeRequest { Serializable: false };
        await Network.CallAsync(Encoded(call));
        Reads.Check(call);
    }

    /// <summary>Makes any other call. True if it has succeeded; false if it has failed for a reason that all methods share.</summary>
    /// <param name="call">The call.</param>
    /// <param name="hasReason">Says whether the model has a reason for an error of this method.</param>
    public async Task<bool> CallAsync(ClientCall call, Func<Grpc.Status, bool>? hasReason = null)
    {
        await Network.CallAsync(call);
        return Succeeded(call, hasReason);
    }

    /// <inheritdoc cref="CallAsync"/>
    public bool Succeeded(ClientCall call, Func<Grpc.Status, bool>? hasReason = null)
    {
        var status = ModelErrors.WithCode(call.Status ?? ClientCall.Lost);
        if (!Judge.Screen(call, status, call.Header))
        {
            return false;
        }

        if (!status.IsOK)
        {
            Judge.Justify(call, status, hasReason?.Invoke(status) == true);
        }

        return status.IsOK;
    }
}
