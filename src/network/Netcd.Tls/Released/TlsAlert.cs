using System.ComponentModel;
using Netcd.Tls;

namespace Netcd.Grpc.Tls;

/// <summary>Finds the reason that the other side sent when it closed a TLS connection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TlsAlert
{
    /// <inheritdoc cref="TlsErrorText.FindAlert"/>
    public static string? Find(Exception error) => TlsErrorText.FindAlert(error);
}
