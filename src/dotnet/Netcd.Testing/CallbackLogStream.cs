using System.Text;
using Netcd.Daemon.Logging;

namespace Netcd.Testing;

/// <summary>Passes a member's log lines to the test.</summary>
internal sealed class CallbackLogStream(string member, Action<string> log) : LogStream
{
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            log($"{member} {Encoding.UTF8.GetString(buffer.TrimEnd((byte)'\n'))}");
        }
        catch (Exception problem) when (problem is not OutOfMemoryException)
        {
            // The output of a test that has ended throws. That must not stop a member which other tests share.
        }
    }

    public override void Flush()
    {
        // Nothing is buffered.
    }
}
