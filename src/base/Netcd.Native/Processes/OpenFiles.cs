namespace Netcd.Native.Processes;

/// <summary>The limit on this process's open files and connections (RLIMIT_NOFILE, <c>ulimit -n</c>).</summary>
public static class OpenFiles
{
    /// <summary>
    /// Raises the limit as far as the system allows, like Go programs. systemd starts services with 1,024, a limit
    /// meant for programs that use select(2). Returns the new limit; <see cref="int.MaxValue"/> if there is none.
    /// </summary>
    public static int RaiseLimit()
    {
        if (LibC.GetLimit(LibC.LimitOpenFiles, out var limit) != 0)
        {
            return int.MaxValue;
        }

        if (limit.Current < limit.Maximum)
        {
            var raised = new ResourceLimit(limit.Maximum, limit.Maximum);
            limit = LibC.SetLimit(LibC.LimitOpenFiles, raised) == 0 ? raised : limit;
        }

        return (int)Math.Min(limit.Current, int.MaxValue);
    }
}
