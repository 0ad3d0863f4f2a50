using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Live.Observing;

/// <summary>Finds out why a call has reached no member. Its own error says only that the time has run out.</summary>
public static class ConnectionTrouble
{
    public static ProbeFailure Of(EtcdException problem, EtcdClientOptions client)
    {
        var failure = Failures.Of(problem.InnerException ?? problem);
        var files = new Observations { Time = client.Time.GetUtcNow(), Endpoints = [] };
        try
        {
            CertificateReader.AddOwn(files, client);
        }
        catch (Exception unread) when (Failures.IsExpected(unread))
        {
            return Failures.Make(FailureKind.ClientCertificate, unread.Message);
        }

        // A server may close the connection before its alert arrives.
        return files.OwnCertificate is { } own && own.NotAfter < files.Time
            && failure.Kind is FailureKind.ClientCertificate or FailureKind.Other
            ? Failures.Make(
                FailureKind.ClientCertificate, $"the client's certificate expired at {Phrases.Time(own.NotAfter)}")
            : failure;
    }
}
