namespace Netcd.Setup;

/// <summary>The request is invalid, or the cluster's folder cannot be used. The message is for the operator.</summary>
public sealed class SetupException(string message, Exception? innerException = null)
    : Exception(message, innerException);
