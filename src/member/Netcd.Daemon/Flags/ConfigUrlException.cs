namespace Netcd.Daemon.Flags;

/// <summary>
/// The configuration file contains an invalid URL. Like etcd, the process prints this to standard error before the log
/// is open, and exits.
/// </summary>
internal sealed class ConfigUrlException(string message) : FlagValueException(message);
