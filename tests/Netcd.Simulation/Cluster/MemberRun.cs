using System.Text;
using Netcd.Api;
using Netcd.Api.Auditing;
using Netcd.Base;
using Netcd.Peer;
using Netcd.Server;
using Netcd.Server.Jobs.Joining;
using Netcd.Server.Jobs.KeyLimits;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine;
using Netcd.TestKit;
using Netcd.TestKit.Disk;
using Netcd.Web.Metrics;

namespace Netcd.Simulation.Cluster;

/// <summary>One process of a member, wired as <c>etcd</c> wires it, from its start to its end.</summary>
internal sealed class MemberRun : IAccessLogOutput
{
    /// <summary>How much faster or slower than true time a member's clock may run.</summary>
    public const double DriftMax = 0.05;

    // The clients' keys are k000 to k299.
    private static readonly string[] LimitedPrefixes = ["k", "k0", "k00", "k01"];

    private readonly World _world;
    private readonly Prng _prng;
    private readonly TraceLog _log;
    private readonly CancellationTokenSource _ended = new();
    private Member? _member;
    private ApiServer? _api;
    private bool _isStopping;

    public MemberRun(World world, Machine machine, Prng prng)
    {
        _world = world;
        _prng = prng;
        _log = new TraceLog(world);
        Machine = machine;
        Disk = machine.Disk;
        Disk.ReportsOrphans = true;
        var drifts = world.Setup.Faults.Contains(FaultKind.ClockDrift);
        Process = new SimProcess(world.Scheduler, machine.Name, drifts ? 1 + (DriftMax * prng.Next(-100, 100) / 100) : 1)
        {
            Pace = world.HealedAt is null ? Paces.Draw(prng, world.Setup) : Paces.Healthy(prng),
        };
        Process.Time.Skip(world.Skipped);
        Transport = new PeerTransport(new PeerOptions
        {
            Time = Process.Time,
            Runtime = Process,
            Logger = _log,
            Network = new SimDialer(world.Network, this),
        });
        KeyLimits = world.Setup.HasKeyLimits && prng.Percent(85)
            ? [.. LimitedPrefixes.Where(_ => prng.Percent(60)).Select(prefix => (prefix, prng.Wild(1, prefix.Length < 3 ? 120 : 9)))]
            : [];
    }

    public IReadOnlyList<(string Prefix, int KeysMax)> KeyLimits { get; }

    public Machine Machine { get; }

    /// <summary>Whether it was told to stop. A leader then serves for up to 7 s more, while it looks for a successor.</summary>
    public bool IsStopping => _isStopping;

    public SimDisk Disk { get; }

    /// <summary>Post to it whatever must run in the member, such as the call of a handler.</summary>
    public SimProcess Process { get; }

    public PeerTransport Transport { get; }

    /// <summary>The member as its transport sees it, and the time of its start; null before that.</summary>
    public (IPeerHost Peer, long Since)? Host { get; set; }

    public ApplierLoad Load { get; } = new();

    /// <summary>False once the process has ended, even in the middle of an event. Whatever it sends then is lost.</summary>
    public bool IsUp => Process.IsAlive && !Disk.IsOff;

    /// <summary>Whether it has a <see cref="Member"/> with open files.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Whether it accepts calls of clients.</summary>
    public bool IsServing { get; private set; }

    /// <summary>Whether its database may be damaged, or it has none.</summary>
    public bool HasDamage => _world.DatabaseDamages.IsSuspect(Machine);

    /// <summary>Whether it has found damage. Its answers may arrive after the next process has repaired that.</summary>
    public bool HasHadDamage => _member?.State.IsQuarantined == true;

    /// <summary>When it last received a snapshot; null if it never did.</summary>
    public TimeSpan? SnapshotAt { get; set; }

    /// <summary>Whether the next entry that changes several keys throws between two of them.</summary>
    public bool FailsNextEntry { get; set; }

    public Member Member => _member ?? throw new InvalidOperationException($"{Machine.Name} has not opened its data");

    public ApiServer Api => _api ?? throw new InvalidOperationException($"{Machine.Name} has not opened its data");

    /// <summary>Canceled when the process has ended. Callbacks must only post to their own process.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Called in the process before an orderly stop closes the member. Calls that are open must end.</summary>
    public event Action? Closing;

    public void Start()
    {
        _world.Cluster.Begun(this);
        Process.Post("main", () => _ = _world.GuardAsync(StartAsync));
    }

    /// <summary>Stops as after SIGTERM.</summary>
    public void Stop() => Process.Post("main", () => _ = _world.GuardAsync(StopAsync));

    void IAccessLogOutput.Append(ReadOnlySpan<byte> lines, int count) => _world.Cluster.OnAccessLines(this, Encoding.UTF8.GetString(lines));

    internal void OnEnded()
    {
        (IsOpen, IsServing) = (false, false);
        Process.Kill();
        _world.Cluster.Ended(this);
        _ended.Cancel();
    }

    private async Task StartAsync()
    {
        _world.Trace.Note($"starts; {Paces.Describe(Process.Pace)}{string.Concat(KeyLimits.Select(static limit => $"; key limit {limit}"))}");
        var accessLog = _world.Setup.HasAccessLog ? new AccessLog(this, Process.Time) : null;
        var options = Options() with { RequestObserver = accessLog };
        try
        {
            _world.OtherReleases.BeforeStart(Disk, HasDamage || Machine == _world.IdleDamages.WithDamagedLog);
            var formation = await new FormationPlanner(options).DecideAsync(CancellationToken.None);
            _member = Member.Open(options with { Formation = formation });
        }
        catch (Exception problem)
        {
            OnRefusedStart(problem);
            return;
        }

        _member.Store.BetweenChanges = FailIfPlanned;
        Transport.Service = _member.PeerService;
        _api = new ApiServer(
            _member, new ApiOptions { BcryptCost = 4, ClientCertAuth = true, QuotaBytes = options.QuotaBytes, AccessLog = accessLog, KeyLimits = Limits() },
            new MetricsPage(), Process.Time, _log, fatal: failure => OnFatal(_member.Damage.Survives(failure) ? null : failure));
        IsOpen = true;
        _world.Tally.Add(Machine.HasCrashed ? Tally.CrashStates : "other starts");
        _world.Cluster.OnOpened(this);
        if (!await _member.IsSoundAtStartAsync())
        {
            _world.Fail("equal hashes", $"{Machine.Name} found at its start that its data differs from a peer's");
        }

        if (IsOpen && !_isStopping)
        {
            _member.Start();
            await _member.Ready.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            IsServing = IsOpen && _member.Ready.IsCompletedSuccessfully;
            if (IsServing && IsUp)
            {
                _world.OtherReleases.CheckServing(this);
            }
        }
    }

    private async Task StopAsync()
    {
        if (_isStopping)
        {
            return;
        }

        _isStopping = true;
        try
        {
            if (_member is not null)
            {
                await _member.HandOverAsync(CancellationToken.None);
                (IsOpen, IsServing) = (false, false);
                Closing?.Invoke();
                _api?.Dispose();
                Transport.Service = null;
                _member.Dispose();
                if (IsUp && Checks.Bounds.UnfreedLogBytes(this) > 0)
                {
                    _world.Fail("space", $"{Machine.Name} has stopped, but holds a deleted segment");
                }

                // A real member begins and ends a quarantine within one process.
                if (IsUp && Disk.HasLocks())
                {
                    _world.Fail("reopening", $"{Machine.Name} has closed its files, but keeps a lock");
                }
            }

            await Transport.DisposeAsync();
        }
        catch (Exception problem)
        {
            OnFatal(problem);
        }

        if (IsUp)
        {
            Machine.End(Ending.Stopped);
        }
    }

    // The pattern matches the keys of locks and elections, which never reach its limit.
    private KeyLimitSource? Limits() => KeyLimits.Count == 0 ? null : new(KeyLimitFile.Parse(Encoding.UTF8.GetBytes(
        string.Concat(KeyLimits.Select(static limit => $"{limit.Prefix} {limit.KeysMax}\n")) + "*/ 5000\nk02 1 warn\n")));

    private MemberOptions Options()
    {
        var shared = _world.Setup.Options;
        var cluster = _world.Cluster;
        var self = cluster.Members.FirstOrDefault(member => member.Id == Machine.Id);
        return shared with
        {
            Name = Machine.Name,
            IsNewCluster = Machine.Founders is not null,
            InitialCluster = Machine.Founders
                ?? [.. cluster.Members.Select(member => new InitialMember(cluster.MachineOf(member).Name, member.PeerUrls))],
            AdvertisePeerUrls = Machine.Founders is null && self is not null ? self.PeerUrls : [Machine.PeerUrls[0]],
            AdvertiseClientUrls = [$"http://10.0.0.{Machine.Index + 1}:2379"],
            Backend = shared.Backend with { QuotaBytes = shared.QuotaBytes },
            LeaderPriority = _world.Setup.LeaderPriorities[Machine.Index % _world.Setup.LeaderPriorities.Count],
            Disk = Disk,
            Time = Process.Time,
            Runtime = Process,
            Seed = _prng.NextUInt64(),
            Log = _log,
            Transport = new UnreliableTransport(_world.Network, this),
            PeerClient = Transport.Client,
            OnFatal = OnFatal,
            OnRemoved = OnRemoved,
            OnReopen = OnReopen,
            OnApplying = entry =>
            {
                Load.NoteEntry(_world.Now, isBehind: entry.Index < Member.Core.Status.Committed);
                cluster.OnApplying(this, entry);
            },
        };
    }

    // A member without a log may find that the cluster is out of reach or has changed. One with a log must start.
    private void OnRefusedStart(Exception problem)
    {
        if (IsUp && problem is MemberStartException && !Wal.WriteAheadLog.Exists(Disk, "/data/member/wal"))
        {
            _world.Trace.Note($"cannot join: {problem.Message}");
            Machine.End(Ending.Stopped);
        }
        else
        {
            OnFatal(problem);
        }
    }

    // The member is then closed, which gives it the chance to commit what it must not.
    private void FailIfPlanned()
    {
        if (!FailsNextEntry)
        {
            return;
        }

        (FailsNextEntry, IsOpen, IsServing, _isStopping) = (false, false, false, true);
        _world.Tally.Add("entries that failed halfway");
        Process.After(TimeSpan.Zero, "main", () =>
        {
            try
            {
                Closing?.Invoke();
                _api?.Dispose();
                Member.Dispose();
            }
            catch (Exception problem)
            {
                OnFatal(problem);
            }

            Machine.EndAtChange(0, Ending.Killed);
            Disk.SwitchOff();
        });
        throw new EntryFailedException();
    }

    private void OnFatal(Exception? failure)
    {
        if (failure is null || !IsUp || failure.GetBaseException() is EntryFailedException)
        {
            return;
        }

        if (Disk.Failures == 0 || failure.GetBaseException() is not IOException { HResult: FaultInjector.InputOutputError or FaultInjector.NoSpace })
        {
            _world.Fail(_member is null ? "start" : "fatal", $"{Machine.Name}: {failure}");
        }

        _world.Tally.Add("ends after a failure of the disk");
        Machine.EndAtChange(0, Ending.Killed);
        Disk.SwitchOff();
    }

    private void OnReopen()
    {
        if (IsUp)
        {
            _world.DatabaseDamages.OnReopen(this);
            Stop();
        }
    }

    private void OnRemoved()
    {
        if (!_world.Cluster.IsRemoved(Member.Id))
        {
            _world.Fail("membership", $"{Machine.Name} leaves the cluster, but was not removed");
        }

        Machine.NoteRemoved();
        Stop();
    }
}
