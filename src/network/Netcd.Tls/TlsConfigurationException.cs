namespace Netcd.Tls;

/// <summary>
/// TLS flags or files are invalid, so the listener cannot start. The message is etcd's where etcd has one.
/// </summary>
public sealed class TlsConfigurationException(string message, Exception? inner = null) : Exception(message, inner);
