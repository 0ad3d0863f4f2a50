using Netcd.Native;

namespace Netcd.Scheduling;

/// <summary>
/// Lets one thread sleep until another one wakes it, like <see cref="AutoResetEvent"/>. The framework's events wake the
/// sleeper while they hold a lock that it needs, so it often falls asleep a second time. With a futex, this one
/// has no lock.
/// </summary>
public sealed class WakeSignal
{
    private const int Clear = 0;
    private const int IsSet = 1;
    private const int Sleeping = 2;

    // The kernel knows the sleeper by the address of this number, so it must not move.
    private readonly int[] _state = GC.AllocateArray<int>(1, pinned: true);

    /// <summary>Ends the current wait, or else the next one. Any thread may call it.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _state[0], IsSet) == Sleeping)
        {
            Wake();
        }
    }

    /// <summary>
    /// Waits until the signal is set, and clears it. Only one thread may wait. Returns false if the time has passed. A
    /// signal to the process can end a wait with a time limit early.
    /// </summary>
    public bool Wait(int milliseconds = Timeout.Infinite)
    {
        while (Interlocked.CompareExchange(ref _state[0], Sleeping, Clear) != IsSet)
        {
            Sleep(milliseconds);
            if (milliseconds != Timeout.Infinite)
            {
                break;
            }
        }

        return Interlocked.Exchange(ref _state[0], Clear) == IsSet;
    }

    private void Wake()
    {
        if (NativeCalls.AreOn)
        {
            Futex.Wake(ref _state[0]);
            return;
        }

        lock (_state)
        {
            Monitor.Pulse(_state);
        }
    }

    private void Sleep(int milliseconds)
    {
        if (NativeCalls.AreOn)
        {
            Futex.Wait(ref _state[0], Sleeping, milliseconds);
            return;
        }

        lock (_state)
        {
            if (Volatile.Read(ref _state[0]) == Sleeping)
            {
                Monitor.Wait(_state, milliseconds);
            }
        }
    }
}
