using System.Net;
using System.Net.Security;
using System.Text;
using Netcd.Client.Configuring;
using Netcd.Client.Telemetry;

namespace Netcd.Client;

/// <summary>Options of an <see cref="EtcdClient"/>. Only the endpoints are required.</summary>
/// <example>
/// <code>
/// await using var client = new EtcdClient(new EtcdClientOptions
/// {
///     Endpoints = ["http://10.0.0.1:2379", "http://10.0.0.2:2379", "http://10.0.0.3:2379"],
///     CommandTimeout = TimeSpan.FromSeconds(5),
///     Username = "root",
///     Password = password,
/// });
/// </code>
/// </example>
public sealed record EtcdClientOptions
{
    /// <summary>
    /// The members' client addresses: <c>http://host:port</c>, <c>https://host:port</c>, <c>host:port</c> (https when
    /// <see cref="Tls"/> is given), <c>unix://path</c>, <c>unixs://path</c>.
    /// </summary>
    public required IReadOnlyList<string> Endpoints { get; init; }

    /// <summary>Certificates from files. If null, endpoints with https are verified with the system's CAs.</summary>
    public EtcdTlsOptions? Tls { get; init; }

    /// <summary>TLS options set in code instead of files. They take precedence over <see cref="Tls"/>.</summary>
    public SslClientAuthenticationOptions? TlsAuthentication { get; init; }

    /// <summary>
    /// A forward proxy that opens tunnels to the members with HTTP's CONNECT; null for direct connections.
    /// <see cref="HttpClient.DefaultProxy"/> follows <c>HTTPS_PROXY</c> and <c>NO_PROXY</c>. The proxy for https
    /// applies to all endpoints but Unix sockets, and its own URL must have the scheme http.
    /// </summary>
    public IWebProxy? Proxy { get; init; }

    /// <summary>
    /// Time limit for a login. Connecting may take this long, but at least 20 seconds, because the client tries other
    /// endpoints in the meantime.
    /// </summary>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Time limit for one call with all its attempts; null means no limit. Streams have no limit. Use
    /// <see cref="EtcdClient.WithTimeout"/> for single calls.
    /// </summary>
    public TimeSpan? CommandTimeout { get; init; }

    /// <summary>
    /// A call fails with Unavailable when no member could be reached for this long; null and zero mean never. It
    /// applies to calls without <see cref="CommandTimeout"/>, and to the start of watches and other streams. A watch
    /// that has started waits for the cluster as long as it takes.
    /// </summary>
    public TimeSpan? ConnectTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The client pings a connection with open calls after this time without data; null means never. The minimum is ten
    /// seconds, because servers close connections that ping more often.
    /// </summary>
    public TimeSpan? KeepAliveTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The client closes a connection if a ping is not answered within this time.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether to ping connections without open calls, too. Servers may close such connections.</summary>
    public bool PingsIdleConnections { get; init; }

    /// <summary>
    /// Whether calls fail at once with Unavailable while no endpoint accepts connections, instead of waiting.
    /// </summary>
    public bool FailsFast { get; init; }

    /// <summary>User name for the login.</summary>
    public string? Username { get; init; }

    /// <summary>Password for the login.</summary>
    public string? Password { get; init; }

    /// <summary>A token to send instead of logging in with a user name. It is never renewed.</summary>
    public string? Token { get; init; }

    /// <summary>Maximum size of a request in bytes. The client rejects larger ones, as etcd's client does.</summary>
    public int SendBytesMax { get; init; } = 2 * 1024 * 1024;

    /// <summary>Maximum size of an answer in bytes.</summary>
    public int ReceiveBytesMax { get; init; } = int.MaxValue;

    /// <summary>Maximum number of attempts for a call that may be repeated.</summary>
    public int AttemptsMax { get; init; } = 100;

    /// <summary>The client pauses for this long each time it has tried as many endpoints as make a quorum.</summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// How often the endpoints are updated from the cluster's list of members. Null, zero and more than 24 days mean
    /// never.
    /// </summary>
    public TimeSpan? EndpointSyncInterval { get; init; }

    /// <summary>
    /// Maximum number of batches that a watcher keeps for a slow reader. Beyond this limit, the client stops the watch
    /// at the server, and resumes it at the same revision when the reader has caught up. If the revisions in between
    /// have been compacted by then, the watch fails with <see cref="CompactedException"/>.
    /// </summary>
    public int WatchBatchesMax { get; init; } = 64 * 1024;

    /// <summary>
    /// Maximum size in bytes of the batches that a watcher keeps for a slow reader, beside the longest one; see
    /// <see cref="WatchBatchesMax"/>.
    /// </summary>
    public int WatchBytesMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// Called for every failed attempt, including those that are repeated. It runs on the call's thread, so it must
    /// return quickly.
    /// </summary>
    public Action<FailedAttempt>? AttemptFailed { get; init; }

    /// <summary>The clock for all time limits.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Set by <see cref="EtcdTelemetry.WithTelemetry"/>.</summary>
    internal IClientObserver? Observer { get; init; }

    /// <summary>
    /// Reads a connection string, such as <c>Endpoints=https://a:2379,https://b:2379;CaFile=ca.crt</c>. The keys are
    /// the names of options and of <see cref="EtcdTlsOptions"/>, in any case. <c>Endpoints=</c> may be left out at the
    /// start. A time is a number of seconds, or looks like <c>500ms</c> or <c>00:01:30</c>.
    /// </summary>
    /// <exception cref="FormatException">The text is invalid. The message contains no secret.</exception>
    public static EtcdClientOptions Parse(string connectionString)
    {
        ArgumentNullException.ThrowIfNull(connectionString);
        return ConnectionString.Parse(connectionString);
    }

    /// <summary>Returns the options for a list of endpoints, or for one connection string.</summary>
    /// <exception cref="FormatException">The connection string is invalid.</exception>
    public static EtcdClientOptions From(params string[] endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        return endpoints is [{ } text] && ConnectionString.IsOne(text)
            ? Parse(text)
            : new EtcdClientOptions { Endpoints = endpoints };
    }

    /// <summary>Shows the options, with stars for the password and the token.</summary>
    public override string ToString()
    {
        var text = new StringBuilder($"{nameof(EtcdClientOptions)} {{ ");
        var shown = this with { Password = Password is null ? null : "***", Token = Token is null ? null : "***" };
        shown.PrintMembers(text);
        return text.Append(" }").ToString();
    }
}
