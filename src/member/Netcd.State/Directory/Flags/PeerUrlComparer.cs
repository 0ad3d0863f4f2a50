using System.Net;
using System.Net.Sockets;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.State.Directory.Flags;

/// <summary>
/// Compares two lists of peer URLs: as text, and if that differs, with resolved host names. Source: URLStringsEqual of
/// etcd's pkg/netutil/netutil.go.
/// </summary>
public sealed class PeerUrlComparer(HostLookup lookup, TimeProvider time, IMemberLog? log)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Whether the lists have the same texts, in any order.</summary>
    public static bool AreSameText(IReadOnlyList<string> left, IReadOnlyList<string> right) =>
        left.Count == right.Count
        && left.Order(StringComparer.Ordinal)
            .SequenceEqual(right.Order(StringComparer.Ordinal), StringComparer.Ordinal);

    /// <summary>Returns how the lists differ, in etcd's words; null if they are equivalent.</summary>
    /// <param name="left">One list.</param>
    /// <param name="right">The other.</param>
    /// <param name="limit">Ends the attempts to resolve names; this is not an error of its own.</param>
    public async Task<string?> DifferenceAsync(
        IReadOnlyList<string> left, IReadOnlyList<string> right, CancellationToken limit)
    {
        if (left.Count != right.Count)
        {
            return $"len({Quoted(left)}) != len({Quoted(right)})";
        }

        if (AreSameText(left, right))
        {
            return null;
        }

        var resolved = new List<string>[2];
        foreach (var (list, i) in new[] { (left, 0), (right, 1) })
        {
            resolved[i] = [];
            foreach (var url in list.Order(StringComparer.Ordinal))
            {
                var (text, problem) = await ResolveAsync(url, limit);
                if (problem is not null)
                {
                    return problem;
                }

                resolved[i].Add(text);
            }

            resolved[i].Sort(StringComparer.Ordinal);
        }

        for (var i = 0; i < resolved[0].Count; i++)
        {
            if (resolved[0][i] != resolved[1][i])
            {
                return $"resolved urls: {Quoted(resolved[0][i])} != {Quoted(resolved[1][i])}";
            }
        }

        return null;
    }

    private static string Quoted(IReadOnlyList<string> texts) => $"[{string.Join(' ', texts.Select(Quoted))}]";

    private static string Quoted(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private static string Joined(IPAddress address, string port)
    {
        var plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        return plain.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{plain}]:{port}" : $"{plain}:{port}";
    }

    private async Task<(string Text, string? Problem)> ResolveAsync(string url, CancellationToken limit)
    {
        var parts = GoUrl.Split(url);
        if (parts.Scheme.Length == 0)
        {
            return (url, $"failed to parse string to URL: {Quoted(url)}");
        }

        if (parts.IsUnix)
        {
            return (url, null);
        }

        if (parts.Port is not { } port)
        {
            return (url, $"failed to resolve {Quoted(url)} (address {parts.Address}: missing port in address)");
        }

        var host = parts.Host.Trim('[', ']');
        if (host == "localhost")
        {
            return (url, null);
        }

        var address = IPAddress.TryParse(host, out var literal) ? literal : await LookUpAsync(url, host, limit);
        if (address is null)
        {
            return (url, $"failed to resolve {Quoted(url)} (lookup {host}: no such host)");
        }

        var resolved = Joined(address, port);
        log?.Log(
            RaftLogLevel.Information,
            "resolved URL Host",
            ("url", url),
            ("host", parts.Address),
            ("resolved-addr", resolved));
        return ($"{parts.Scheme}://{resolved}", null);
    }

    private async Task<IPAddress?> LookUpAsync(string url, string host, CancellationToken limit)
    {
        while (!limit.IsCancellationRequested)
        {
            try
            {
                if (await lookup(host, limit) is [var first, ..])
                {
                    return first;
                }

                await RetryAsync(url, host, "no such host", limit);
            }
            catch (SocketException problem)
            {
                await RetryAsync(url, host, problem.Message, limit);
            }
            catch (OperationCanceledException)
            {
                return null;
            }
        }

        return null;
    }

    private async Task RetryAsync(string url, string host, string problem, CancellationToken limit)
    {
        log?.Log(
            RaftLogLevel.Warning,
            "failed to resolve URL Host",
            ("url", url),
            ("host", host),
            ("retry-interval", "1s"),
            ("error", problem));
        try
        {
            await Task.Delay(RetryInterval, time, limit);
        }
        catch (OperationCanceledException)
        {
            // The caller's loop notices this.
        }
    }
}

/// <summary>Finds the addresses of a host name; throws <see cref="SocketException"/> if there are none.</summary>
public delegate Task<IPAddress[]> HostLookup(string host, CancellationToken cancellation);
