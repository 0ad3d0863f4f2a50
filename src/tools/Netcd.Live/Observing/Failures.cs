using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Grpc;
using Netcd.Tls;

namespace Netcd.Live.Observing;

/// <summary>Sorts the errors of connections and calls into kinds.</summary>
internal static class Failures
{
    private const int TextLengthMax = 500;

    public static bool IsExpected(Exception problem) => problem is EtcdException or OperationCanceledException
        or IOException or SocketException or HttpRequestException or AuthenticationException or FormatException
        or CryptographicException or InvalidProtocolBufferException;

    public static ProbeFailure Of(Exception problem)
    {
        if (TlsErrorText.FindAlert(problem) is { } alert)
        {
            return OfAlert(alert);
        }

        for (var cause = problem; cause is not null; cause = cause.InnerException)
        {
            if (OfCause(cause) is { } failure)
            {
                return failure;
            }
        }

        return Make(FailureKind.Other, (problem as EtcdException)?.Description ?? problem.GetBaseException().Message);
    }

    public static ProbeFailure Make(FailureKind kind, string text) =>
        new(kind, text.Length > TextLengthMax ? text[..TextLengthMax] + "..." : text);

    private static ProbeFailure? OfCause(Exception cause) => cause switch
    {
        OperationCanceledException or EtcdException { Code: StatusCode.DeadlineExceeded } =>
            Make(FailureKind.Silent, "no answer in time"),
        EtcdException problem when IsDenial(problem) => Make(FailureKind.Denied, problem.Description),
        EtcdException { Code: StatusCode.DataLoss } problem when !problem.Is(EtcdErrors.Corrupt) =>
            Make(FailureKind.Damaged, problem.Description),
        EtcdException { Code: StatusCode.Unimplemented } problem
            when problem.Description.Contains("service", StringComparison.Ordinal) =>
            Make(FailureKind.NotEtcd, $"a gRPC server answers: {problem.Description}"),
        HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } =>
            Make(FailureKind.NotEtcd, "the answer is neither gRPC nor HTTP"),
        UriFormatException => Make(FailureKind.Malformed, "it needs a host and a port"),
        SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.AddressNotAvailable } =>
            Make(FailureKind.Refused, "connection refused"),
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } =>
            Make(FailureKind.NoRoute, "no such host"),
        SocketException { SocketErrorCode: SocketError.HostUnreachable or SocketError.NetworkUnreachable } =>
            Make(FailureKind.NoRoute, "no route to host"),
        _ when cause.Message.StartsWith("remote error: tls:", StringComparison.Ordinal) => OfAlert(cause.Message),
        AuthenticationException when cause.GetBaseException().Message is var text => text switch
        {
            TlsErrorText.NotTls => Make(FailureKind.HasNoTls, text),
            _ when text.Contains("x509:", StringComparison.Ordinal) => Make(FailureKind.ServerCertificate, text),
            _ => null,
        },
        _ => null,
    };

    // Other alerts are about versions and ciphers.
    private static ProbeFailure OfAlert(string alert) => Make(
        alert.Contains("certificate", StringComparison.Ordinal)
            ? FailureKind.ClientCertificate
            : FailureKind.Other, alert);

    private static bool IsDenial(EtcdException problem) =>
        problem.Code is StatusCode.PermissionDenied or StatusCode.Unauthenticated
        || problem.Description.StartsWith("auth: ", StringComparison.Ordinal)
        || problem.Is(EtcdErrors.UserEmpty) || problem.Is(EtcdErrors.AuthFailed) || problem.Is(EtcdErrors.UserNotFound);
}
