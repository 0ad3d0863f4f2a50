using System.Net;
using System.Net.Sockets;
using Netcd.Base.GoSyntax;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>
/// Checks that a client's certificate is valid for the address from which it connects. etcd requires this on its ports
/// for peers and for metrics (<c>client/pkg/transport/listener_tls.go</c>). Thread safe.
/// </summary>
/// <param name="namesOf">Looks up the names of an address, without a dot at their end.</param>
/// <param name="addressesOf">Looks up the addresses of a name.</param>
/// <param name="time">The clock.</param>
public sealed class ClientSan(
    Func<IPAddress, CancellationToken, Task<IReadOnlyList<string>>> namesOf,
    Func<string, CancellationToken, Task<IPAddress[]>> addressesOf,
    TimeProvider time)
{
    /// <summary>
    /// How long a name may go unanswered before the next one is looked up beside it. Inside a Kubernetes cluster
    /// without outside DNS, the short names in a certificate get no answer at all.
    /// </summary>
    internal static readonly TimeSpan NameWait = TimeSpan.FromMilliseconds(100);

    /// <summary>How long the names of the address are awaited before the other look-ups begin.</summary>
    internal static readonly TimeSpan AddressWait = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the reason why the certificate is not valid for the address; null if it is.</summary>
    public async Task<string?> RefuseAsync(Certificate certificate, EndPoint? remote, CancellationToken cancellation)
    {
        var names = certificate.Names;
        if (remote is not IPEndPoint { Address: var address } || names is { Dns.Count: 0, Addresses.Count: 0 })
        {
            return null;
        }

        address = NameSyntax.Unmapped(address);
        var refusal = HostNames.Refuse(certificate, address);
        if (refusal is null || names.Dns.Count == 0)
        {
            return refusal;
        }

        // The caller may be a thread that polls sockets, and look-ups begin with reading files.
        await Task.Yield();
        return await IsNamedAsync(address, names.Dns, cancellation)
            ? null
            : $"tls: \"{address}\" does not match any of DNSNames [{string.Join(' ', names.Dns.Select(GoText.Quote))}]";
    }

    // Here, unlike in other checks, etcd lets a wildcard stand for several labels.
    private static bool Covers(string pattern, string name) =>
        pattern is ['*', '.', ..] ? name.EndsWith(pattern[1..], StringComparison.Ordinal) : name == pattern;

    // The system would read "127.1" as an address, and "" as the name of this machine.
    private static bool CanBeLookedUp(string name) => NameSyntax.AddressOf(name) is not null
        || (name.Length > 0 && !IPAddress.TryParse(name, out _)
            && name.All(static one => char.IsAsciiLetterOrDigit(one) || one is '.' or '-' or '_'));

    private static async Task<bool> OrFalseAsync(Func<Task<bool>> lookUp)
    {
        try
        {
            return await lookUp();
        }
        catch (Exception problem) when (problem is SocketException or ArgumentException)
        {
            return false;
        }
    }

    // The first look-up that confirms the address decides. Each begins when another has failed, or after a wait.
    private async Task<bool> IsNamedAsync(IPAddress address, List<string> names, CancellationToken cancellation)
    {
        var waiting = new Queue<string>(names.Where(CanBeLookedUp));
        List<Task<bool>> running = [OrFalseAsync(HasNameAsync)];
        for (var wait = AddressWait; running.Count > 0; wait = NameWait)
        {
            Task first = Task.WhenAny(running);
            await first.WaitAsync(waiting.Count > 0 ? wait : Timeout.InfiniteTimeSpan, time, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            foreach (var answer in running.FindAll(static lookUp => lookUp.IsCompleted))
            {
                running.Remove(answer);
                if (await answer)
                {
                    return true;
                }
            }

            if (waiting.TryDequeue(out var name))
            {
                running.Add(OrFalseAsync(() => HasAddressAsync(name)));
            }
        }

        return false;

        async Task<bool> HasNameAsync() =>
            (await namesOf(address, cancellation)).Any(found => names.Exists(name => Covers(name, found)));

        async Task<bool> HasAddressAsync(string name) =>
            (await addressesOf(name, cancellation)).Select(NameSyntax.Unmapped).Contains(address);
    }
}
