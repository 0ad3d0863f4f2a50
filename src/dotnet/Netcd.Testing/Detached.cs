using System.Globalization;

namespace Netcd.Testing;

/// <summary>Runs the server's code without the test's synchronization context and culture.</summary>
internal static class Detached
{
    public static Task RunAsync(Func<Task> work) => Task.Run(() =>
    {
        // This applies only to this task, and to the threads and tasks that it starts.
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        return work();
    });
}
