using Netcd.Base;
using Netcd.Simulation.Clients.Operations;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Clients.Watching;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients;

/// <summary>The clients of one run. Every answer that they get is compared with a model of etcd.</summary>
internal sealed class Workload
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ClientSide _side;
    private readonly KeyRequests _requests;
    private readonly KeyOperations _keys;
    private readonly LeaseOperations _leases;
    private readonly LockOperations _locks;
    private readonly UserOperations _users;
    private readonly MemberOperations _members;
    private readonly UpkeepOperations _upkeep;
    private readonly BackupOperations _backups;
    private readonly DowngradeOperations _downgrades;
    private readonly List<WatchingClient> _watching = [];
    private readonly LastRound _last;
    private int _rushesLeft = 25;
    private int _loginWatchersLeft = 2;
    private int _snapshotWatchersLeft = 3;
    private TimeSpan _nextRush;

    public Workload(World world, Prng prng)
    {
        _side = new ClientSide(world, prng);
        _requests = new KeyRequests(_side);
        _keys = new KeyOperations(_side, _requests);
        _leases = new LeaseOperations(_side, _requests);
        _locks = new LockOperations(_side, _leases);
        _users = new UserOperations(_side, _requests);
        _members = new MemberOperations(_side);
        _upkeep = new UpkeepOperations(_side, _requests);
        _backups = new BackupOperations(_side);
        _downgrades = new DowngradeOperations(_side);
        _last = new LastRound(_side, _requests, _leases, _upkeep, _watching);
    }

    private Prng Prng => _side.Prng;

    /// <summary>Starts the clients. The members are still starting.</summary>
    public void Start() => _side.Start(StartAsync);

    /// <summary>The faults have ended: clients begin nothing new, so that the cluster can converge.</summary>
    public void WindDown() => _side.IsWindingDown = true;

    /// <summary>The cluster has converged: last requests and checks. Afterwards no call or stream is open.</summary>
    public Task FinishAsync() => _last.RunAsync();

    /// <summary>Says what <see cref="FinishAsync"/> still waits for.</summary>
    public string DescribeUnfinished() => _last.Describe();

    private async Task StartAsync()
    {
        _side.World.Trace.Note($"{_side.Plan}");
        while (_side.Serving.Count == 0)
        {
            if (_side.IsWindingDown)
            {
                return;
            }

            await _side.World.DelayAsync(PollInterval);
        }

        var admin = new SimClient(_side, _side.Root);
        if (_side.Plan.HasUsers)
        {
            _side.Start(() => _users.SetUpAsync(admin));
        }

        _side.Start(() => DisarmAsync(admin));
        _side.NewClusters.Start();
        _side.Recoveries.Start();
        _side.Start(() => PollAsync(NewClient()));
        _side.World.Landmarks.Reached += OnLandmark;
        _side.World.Landmarks.Reached += WatchThroughSnapshot;
        _users.LoggedIn += WatchAfterLogin;
        for (var i = 0; i < _side.Plan.Clients; i++)
        {
            _side.Start(() => RunAsync(NewClient()));
        }

        for (var i = 0; i < _side.Plan.Watchers; i++)
        {
            Watch(NewClient());
        }
    }

    private void Watch(SimClient client)
    {
        if (!_side.IsWindingDown)
        {
            _watching.Add(new WatchingClient(_side, client, _requests));
            _side.Start(_watching[^1].RunAsync);
        }
    }

    private void WatchAfterLogin(SimCaller caller)
    {
        if (_loginWatchersLeft-- > 0)
        {
            Watch(new SimClient(_side, caller));
        }
    }

    // The snapshot may end the token while the stream is open.
    private void WatchThroughSnapshot(MemberRun run, string place)
    {
        if (place == Landmarks.SnapshotArrives && run.IsServing && _side.Network.LinkOf(run) is var link
            && _users.LastLoginAt(link) is { } caller && _snapshotWatchersLeft-- > 0)
        {
            _side.World.Outside.Post("watch", () => Watch(new SimClient(_side, caller) { Home = link }));
        }
    }

    private SimClient NewClient() => new(_side, _users.DrawCaller() with { DemandsLeader = Prng.Percent(15) });

    private void OnLandmark(MemberRun run, string place)
    {
        var world = _side.World;
        if (place is not (Landmarks.SnapshotArrives or Landmarks.NewTerm or Landmarks.Fault or "beforeApplyOneConfChange" or "defragBeforeCopy")
            || _side.IsWindingDown || !run.IsServing || _rushesLeft == 0 || (world.Now < _nextRush && place != Landmarks.SnapshotArrives)
            || !Prng.Percent(_side.Plan.RushPercent))
        {
            return;
        }

        (_rushesLeft, _nextRush) = (_rushesLeft - 1, world.Now + (world.Setup.Duration / 15));
        var client = new SimClient(_side, _users.DrawCaller()) { Home = _side.Network.LinkOf(run) };
        for (var left = Prng.Wild(2, 12); left > 0; left--)
        {
            var kind = Prng.Percent(60) ? _side.Plan.Any(Prng) : _side.Plan.Next(Prng);
            world.Outside.After(Prng.WildTime(0.01, 5), "rush", () => _side.Start(() =>
                _side.IsWindingDown ? Task.CompletedTask : RunOneAsync(client, kind)));
        }
    }

    private async Task DisarmAsync(SimClient admin)
    {
        while (!_side.IsWindingDown)
        {
            await _side.PauseAsync(Prng.WildTime(200, 2000));
            await _upkeep.DisarmAsync(admin);
        }
    }

    // Reads are cheap, so they can look at many more moments than the other clients do. It waits for its answers, as a controller does.
    private async Task PollAsync(SimClient client)
    {
        var interval = _side.World.Setup.Duration / _side.Plan.Polls;
        while (!_side.IsWindingDown)
        {
            var count = Prng.Wild(4, 48);
            var reads = Task.WhenAll(Enumerable.Range(0, count).Select(_ => _keys.GetAsync(client)));
            await _side.PauseAsync(interval * count * (Prng.Next(200) / 100.0));
            await reads;
        }
    }

    // A client works in spurts: some operations, one after the other or all at once, and then a pause. It does not wait
    // for a spurt to end, so a member that hangs does not silence it.
    private async Task RunAsync(SimClient client)
    {
        var interval = _side.World.Setup.Duration * _side.Plan.Clients / _side.Plan.Operations;
        var spurtMax = Prng.Wild(1, 40);
        while (!_side.IsWindingDown)
        {
            var count = Prng.Wild(1, spurtMax);
            var lanes = Prng.Percent(40) ? Prng.Wild(1, count) : 1;
            for (var lane = 0; lane < lanes; lane++)
            {
                _side.Start(() => SpurtAsync(client, count / lanes));
            }

            await _side.PauseAsync(interval * count * (Prng.Next(200) / 100.0));
        }
    }

    private async Task SpurtAsync(SimClient client, int count)
    {
        for (var i = 0; i < count && !_side.IsWindingDown; i++)
        {
            await RunOneAsync(client, _side.Plan.Next(Prng));
        }
    }

    private Task RunOneAsync(SimClient client, ClientAction kind) => kind switch
    {
        ClientAction.Put => _keys.PutAsync(client),
        ClientAction.Delete => _keys.DeleteAsync(client),
        ClientAction.Recreate => _keys.RecreateAsync(client),
        ClientAction.Fill => _keys.FillAsync(client),
        ClientAction.Burst => _keys.BurstAsync(client),
        ClientAction.Txn => _keys.TxnAsync(client, writes: true),
        ClientAction.NearQuota => _keys.NearQuotaAsync(client),
        ClientAction.Swap => _keys.SwapAsync(client),
        ClientAction.WriteThenRead => _keys.WriteThenReadAsync(client),
        ClientAction.Get => _keys.GetAsync(client),
        ClientAction.List => _keys.ListAsync(client),
        ClientAction.Pages => _keys.PagesAsync(client),
        ClientAction.RangeStream => _keys.RangeStreamAsync(client),
        ClientAction.ReadTxn => _keys.TxnAsync(client, writes: false),
        ClientAction.Invalid => _keys.InvalidAsync(client),
        ClientAction.Compact => _keys.CompactAsync(client),
        ClientAction.HoldLease => _leases.HoldAsync(client),
        ClientAction.AskLease => _leases.AskAsync(client),
        ClientAction.Lock => _locks.LockAsync(),
        ClientAction.Elect => _locks.ElectAsync(),
        ClientAction.Defragment => Prng.Percent(25) ? _upkeep.EraseAsync(client) : _upkeep.DefragmentAsync(client),
        ClientAction.Hash => _upkeep.HashAsync(client),
        ClientAction.Status => Prng.Percent(25) ? _upkeep.ClientsAsync(client)
            : Prng.Percent(50) ? _upkeep.StatusAsync(client) : _members.ListAsync(client),
        ClientAction.Alarm => _upkeep.AlarmAsync(client),
        ClientAction.Backup => _backups.SaveAsync(client),
        ClientAction.MoveLeader => _members.MoveLeaderAsync(client),
        ClientAction.Downgrade => _downgrades.RunAsync(client),
        ClientAction.ChangeMembers => _members.ChangeAsync(client),
        ClientAction.ChangeUsers => _users.ChangeAsync(client),
        _ => Prng.Percent(20) ? _users.ForgeAsync(client) : Prng.Percent(50) ? _users.ReuseTokenAsync(client) : _users.LoginAsync(client),
    };
}
