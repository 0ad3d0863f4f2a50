using Netcd.Client;
using Netcd.Grpc;

namespace Netcd.Proxy.Calls;

/// <summary>Converts the errors of failed calls to the statuses for the client.</summary>
internal static class CallStatus
{
    public static readonly Status Canceled = new(StatusCode.Canceled, "context canceled");
    public static readonly Status Closing = new(StatusCode.Canceled, "the client connection is closing");
    public static readonly Status TooManyRequests = new(StatusCode.ResourceExhausted, "etcdserver: too many requests");
    public static readonly Status NoLeader = new(StatusCode.Unavailable, EtcdErrors.NoLeader);

    /// <summary>Returns the status of a call that was passed on to a member unchanged.</summary>
    public static Status OfPassed(Exception problem) => problem switch
    {
        EtcdException refused => new Status(refused.Code, refused.Description),
        OperationCanceledException => Canceled,
        ObjectDisposedException => Closing,
        _ => new Status(StatusCode.Unknown, problem.Message),
    };

    /// <summary>
    /// Returns the status of a call that etcd's proxy makes through the methods of its own client. These convert etcd's
    /// errors to values without a gRPC code, which grpc-go reports as Unknown. The text, by which clients recognize the
    /// error, stays the same.
    /// </summary>
    public static Status OfMade(Exception problem) =>
        problem is EtcdException refused && EtcdErrors.IsKnown(refused.Description)
            ? new Status(StatusCode.Unknown, refused.Description)
            : OfPassed(problem);
}
