namespace Netcd.Server.Shared;

/// <summary>Whether a member is stopping, and the failure that stopped it. Thread safe.</summary>
internal sealed class MemberLifetime
{
    private Exception? _failure;
    private volatile bool _isStopping;

    /// <summary>Called with the first failure, on the thread that found it. Set before the loops start.</summary>
    internal Action<Exception>? Failed { get; set; }

    /// <summary>
    /// Returns true for a failure that ends only the loop or job that has met it, because the member is going into
    /// quarantine. Set before the loops start.
    /// </summary>
    internal Func<Exception, bool>? IsContained { get; set; }

    internal Exception? Failure => Volatile.Read(ref _failure);

    /// <summary>True after a failure, too.</summary>
    internal bool IsStopping => _isStopping;

    internal void BeginStop() => _isStopping = true;

    /// <summary>Stops the member, which acknowledges nothing from now on.</summary>
    internal void Fail(Exception failure)
    {
        if (IsContained?.Invoke(failure) == true)
        {
            return;
        }

        _isStopping = true;
        if (Interlocked.CompareExchange(ref _failure, failure, null) is null)
        {
            Failed?.Invoke(failure);
        }
    }

    /// <summary>For work that an orderly stop may interrupt.</summary>
    internal void FailUnlessStopping(Exception failure)
    {
        if (!_isStopping)
        {
            Fail(failure);
        }
    }

    /// <summary>Starts asynchronous work for which nobody waits. Its failure stops the member.</summary>
    internal void Run(Func<Task> work) => _ = RunAsync(work);

    private async Task RunAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failure)
        {
            FailUnlessStopping(failure);
        }
    }
}
