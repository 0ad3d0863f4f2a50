using Netcd.Daemon.Flags;
using Netcd.Daemon.Logging;

namespace Netcd.Daemon;

/// <summary>
/// How the server logs, from the flags <c>--log-...</c>. The log is opened even if other flags are invalid, so that
/// their errors can be logged.
/// </summary>
internal sealed class LogOptions(FlagValues values)
{
    public string Level => values.Text("log-level");

    public IReadOnlyList<string> Outputs => values.RawWords("log-outputs");

    public bool IsForConsole => values.Text("log-format") == "console";

    /// <summary>Null if log files are not rotated, or if the setting is invalid, which is reported elsewhere.</summary>
    public LogRotation? Rotation
    {
        get
        {
            try
            {
                return values.Bool("enable-log-rotation")
                    ? LogRotation.Parse(values.Text("log-rotation-config-json"))
                    : null;
            }
            catch (FlagValueException)
            {
                return null;
            }
        }
    }
}
