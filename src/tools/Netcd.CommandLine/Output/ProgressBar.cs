using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.CommandLine.Output;

/// <summary>
/// Shows the progress of a long operation in one line of standard error. The line is updated several times a second and
/// erased at the end. Nothing is shown unless standard error is a terminal. Any thread may report progress.
/// </summary>
public sealed class ProgressBar : IWorkProgress
{
    private const int Cells = 30;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ProgramConsole _console;
    private readonly TimeProvider _time;
    private readonly TimeSpan _silence;
    private readonly long _start;
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private long _drawn;
    private bool _isShown;

    /// <param name="console">The console to write to.</param>
    /// <param name="time">Measures the duration of the operation.</param>
    /// <param name="silence">Operations that take no longer than this show no bar.</param>
    public ProgressBar(ProgramConsole console, TimeProvider time, TimeSpan silence)
    {
        _console = console;
        _time = time;
        _silence = silence;
        _start = time.GetTimestamp();
    }

    public void Report(string work, long done, long total)
    {
        if (IsDue(done >= total))
        {
            var perSecond = done / Math.Max(_time.GetElapsedTime(_start).TotalSeconds, 0.001);
            Draw(
                work, (double)done / Math.Max(total, 1),
                $"{HumanBytes.Format((ulong)done)} of {HumanBytes.Format((ulong)total)}, "
                + $"{HumanBytes.Format((ulong)perSecond)}/s");
        }
    }

    /// <summary>Reports the progress of an operation that ends after a fixed time.</summary>
    public void Report(string work, TimeSpan total)
    {
        var done = _time.GetElapsedTime(_start);
        if (IsDue(done >= total))
        {
            Draw(
                work, done / total,
                string.Create(
                    CultureInfo.InvariantCulture, $"{(int)done.TotalSeconds} s of {(int)total.TotalSeconds} s"));
        }
    }

    public void Report(string work, long done, string unit)
    {
        if (IsDue(isLast: false))
        {
            Draw(string.Create(CultureInfo.InvariantCulture, $"{work}: {done:N0} {unit}"));
        }
    }

    /// <summary>Reports the progress of work that is counted in another unit than bytes.</summary>
    public void Report(string work, long done, long total, string unit)
    {
        if (IsDue(isLast: false))
        {
            Draw(
                work, (double)done / Math.Max(total, 1),
                string.Create(CultureInfo.InvariantCulture, $"{done:N0} of {total:N0} {unit}"));
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _console.HideProgress();
            _isShown = false;
        }
    }

    private bool IsDue(bool isLast)
    {
        if (!_console.IsErrorTerminal)
        {
            return false;
        }

        lock (_lock)
        {
            return _time.GetElapsedTime(_start) >= _silence
                && (!_isShown || isLast || _time.GetElapsedTime(_drawn) >= Pause);
        }
    }

    private void Draw(string work, double share, string amount)
    {
        share = Math.Clamp(share, 0, 1);
        var filled = (int)(Cells * share);
        Draw(
            new StringBuilder(work).Append(" [").Append('=', filled).Append(' ', Cells - filled)
                .Append(CultureInfo.InvariantCulture, $"] {(int)(share * 100),3}% ").Append(amount).ToString());
    }

    private void Draw(string line)
    {
        lock (_lock)
        {
            _isShown = true;
            _drawn = _time.GetTimestamp();
            _console.ShowProgress(line);
        }
    }
}
