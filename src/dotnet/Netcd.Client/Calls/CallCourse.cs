using System.Diagnostics;
using Netcd.Client.Endpoints;
using Netcd.Grpc.Client;

namespace Netcd.Client.Calls;

/// <summary>A call in progress, with the results of its attempts so far.</summary>
internal sealed class CallCourse(string path, RetryClass retry, CallSettings settings, long deadline)
{
    public string Path { get; } = path;

    public RetryClass Retry { get; } = retry;

    public CallSettings Settings { get; } = settings;

    /// <summary>The timestamp at which the call times out.</summary>
    public long Deadline { get; } = deadline;

    /// <summary>The span of the call; null if nobody listens.</summary>
    public Activity? Span { get; init; }

    /// <summary>Null for a call without failover.</summary>
    public QuorumGuard? Guard { get; init; }

    /// <summary>Number of attempts that a member without a leader has refused, if the call waits for one.</summary>
    public int Refusals { get; set; }

    /// <summary>Number of attempts that reached a server.</summary>
    public int Attempts { get; set; }

    /// <summary>Number of attempts that failed to connect.</summary>
    public int Unsent { get; set; }

    /// <summary>The error of the last attempt. A timeout reports it as its cause.</summary>
    public GrpcException? Last { get; set; }

    /// <summary>The endpoint of the last failed attempt.</summary>
    public EndpointState? LastState { get; set; }
}
