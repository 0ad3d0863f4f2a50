using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary;

/// <summary>
/// Repeats calls of the library that are safe to repeat, for clusters with an election in the meantime.
/// </summary>
internal static class Repeated
{
    /// <summary>Repeats a call until it succeeds.</summary>
    public static async Task<T> AskAsync<T>(Func<Task<T>> call)
    {
        T? answer = default;
        await Eventually.UntilAsync("the call is not answered", async () =>
        {
            try
            {
                answer = await call();
                return true;
            }
            catch (EtcdException problem) when (IsUndecided(problem))
            {
                return false;
            }
        });
        return answer!; // Not null: answered.
    }

    /// <summary>
    /// Whether the call may or may not have been carried out. Like etcd's, a proxy passes on a member's text without
    /// its code.
    /// </summary>
    public static bool IsUndecided(EtcdException problem) =>
        problem.Code is StatusCode.Unavailable or StatusCode.DeadlineExceeded || Transient.IsSaidIn(problem.Message);
}
