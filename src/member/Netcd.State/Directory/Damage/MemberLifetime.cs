using Netcd.State.Directory.States;

namespace Netcd.State.Directory.Damage;

/// <summary>Decides which failures of a member's loops and jobs end it. Thread safe.</summary>
public sealed class MemberLifetime(MemberStateKeeper state, DamageKeeper damage)
{
    /// <summary>Stops the member, unless the failure is damage that puts it into quarantine.</summary>
    public void Fail(Exception failure)
    {
        if (!BeginsQuarantine(failure))
        {
            state.Fail(failure);
        }
    }

    /// <summary>For work that an orderly stop may interrupt.</summary>
    public void FailUnlessStopping(Exception failure)
    {
        if (!state.IsStopping)
        {
            Fail(failure);
        }
    }

    /// <summary>Starts asynchronous work for which nobody waits. Its failure stops the member.</summary>
    public void Run(Func<Task> work) => _ = RunAsync(work);

    // Such a failure ends only the loop or job that has met it.
    private bool BeginsQuarantine(Exception failure)
    {
        if (!state.IsOpen || DamageKeeper.CauseOf(failure) is not { } cause)
        {
            return false;
        }

        damage.Report(cause);
        return state.IsClosingDatabase;
    }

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
