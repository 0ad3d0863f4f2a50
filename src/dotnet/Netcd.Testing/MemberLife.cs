using Microsoft.Extensions.Logging;
using Netcd.Daemon;
using Netcd.Daemon.Flags;
using Netcd.Daemon.Logging;
using Netcd.Server;
using Netcd.Server.Loops;

namespace Netcd.Testing;

/// <summary>One run of a member, from its start to its end. It takes the place of the process of <c>etcd</c>.</summary>
internal sealed class MemberLife
{
    private readonly TaskCompletionSource<Member> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _name;
    private Exception? _failure;

    public MemberLife(FlagValues flags, Func<MemberOptions, MemberOptions> adjust, Action<string>? log)
    {
        _name = flags.Text("name");
        Ended = Detached.RunAsync(() => RunAsync(flags, adjust, log));
    }

    /// <summary>Completes when files and ports are closed. It never fails.</summary>
    public Task Ended { get; }

    /// <summary>Null before the member has started, and once it begins to stop.</summary>
    public Member? Member => _started.Task.IsCompleted && !IsStopping ? _started.Task.Result : null;

    public bool IsStopping => _stop.Task.IsCompleted;

    /// <summary>The error that stopped the member after it began to serve. Earlier errors fail the start.</summary>
    public Exception? Failure => _serving.Task.IsCompleted ? Volatile.Read(ref _failure) : null;

    /// <summary>Waits until the member answers its peers.</summary>
    public Task StartedAsync() => UnlessEndedAsync(_started.Task);

    /// <summary>Waits until the member answers clients, which needs a quorum.</summary>
    public Task ServingAsync() => UnlessEndedAsync(_serving.Task);

    public void BeginStop() => _stop.TrySetResult();

    private async Task UnlessEndedAsync(Task step)
    {
        if (await Task.WhenAny(step, Ended) != step)
        {
            throw new InvalidOperationException(
                $"{_name} did not start: {_failure?.Message ?? "it was stopped or removed"}", _failure);
        }
    }

    private async Task RunAsync(FlagValues flags, Func<MemberOptions, MemberOptions> adjust, Action<string>? log)
    {
        var owner = new MemberOwner
        {
            Fatal = Fail,
            Removed = BeginStop,
            OpenFilesMax = int.MaxValue,
            Adjust = adjust,
            Started = _started.SetResult,
        };
        try
        {
            using var provider = OpenLog(new LogOptions(flags), log);
            using var loggers = new LoggerFactory([provider], new LoggerFilterOptions { MinLevel = LogLevel.Trace });
            using var giveUp = new CancellationTokenSource();
            var start = DaemonMember.StartAsync(new DaemonOptions(flags), loggers, provider, owner, giveUp.Token);
            if (await Task.WhenAny(start, _stop.Task) != start)
            {
                await giveUp.CancelAsync();
            }

            var host = await start;
            _serving.SetResult();
            await _stop.Task;

            // Do not wait for open calls, because a watch that the test has left open would cost seconds.
            await host.CloseAsync(new CancellationToken(canceled: true));
        }
        catch (OperationCanceledException) when (IsStopping)
        {
            // The member was stopped while it waited for a quorum.
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
    }

    private ZapLoggerProvider OpenLog(LogOptions options, Action<string>? log) =>
        new(new LogOutput(log is null ? [] : [new CallbackLogStream(_name, log)]), options.IsForConsole,
            TimeProvider.System)
        {
            Level = log is not null && LogLevels.TryParse(options.Level, out var level) ? level : LogLevel.None,
        };

    private void Fail(Exception failure)
    {
        Interlocked.CompareExchange(ref _failure, failure, null);
        BeginStop();
    }
}
