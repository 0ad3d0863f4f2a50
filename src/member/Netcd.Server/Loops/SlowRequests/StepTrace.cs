using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Netcd.Base.GoSyntax;

namespace Netcd.Server.Loops.SlowRequests;

/// <summary>
/// The log line of a request that took more than <see cref="Threshold"/>, with the steps that took a considerable part
/// of the time. Upstream: pkg/traceutil/trace.go. It is built from timestamps afterwards, so that requests that are not
/// slow cost nothing.
/// </summary>
/// <param name="operation">Name of the operation.</param>
/// <param name="time">The clock of all timestamps.</param>
/// <param name="started">Timestamp of its beginning.</param>
public sealed class StepTrace(string operation, TimeProvider time, long started)
{
    private readonly StringBuilder _details = new();
    private readonly List<TraceStep> _steps = [];

    /// <summary>
    /// Requests that take longer than this are logged; traceThreshold in server/etcdserver/v3_server.go.
    /// </summary>
    public static TimeSpan Threshold { get; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether to show all steps, however short, as for the loop that requests read indexes.</summary>
    public bool ShowsAll { get; init; }

    public StepTrace Detail(string name, object value)
    {
        _details.Append(CultureInfo.InvariantCulture, $"{name}:{value}; ");
        return this;
    }

    public StepTrace Detail(string name, ReadOnlySpan<byte> text) => Detail(name, KeyText.Of(text));

    public StepTrace Detail(string name, bool value) => Detail(name, value ? "true" : "false");

    public StepTrace Step(string name, long at) => Step(new TraceStep(name, at));

    public StepTrace Step(TraceStep step)
    {
        _steps.Add(step);
        return this;
    }

    /// <summary>Returns message and fields of the line for a request that has just ended.</summary>
    public (string Message, (string Key, object? Value)[] Fields) Line(long ended)
    {
        var id = (uint)time.GetUtcNow().Ticks & int.MaxValue;
        var threshold = ShowsAll ? TimeSpan.Zero : Threshold / (_steps.Count + 1);
        var shown = new List<string>();
        var last = started;
        foreach (var step in _steps)
        {
            var took = time.GetElapsedTime(last, step.At);
            last = step.At;
            if (took > threshold)
            {
                shown.Add($"trace[{id}] '{step.Name}' {step.Fields} (duration: {GoDuration.Format(took)})");
            }
        }

        var duration = time.GetElapsedTime(started, ended);
        var now = time.GetUtcNow();
        return ($"trace[{id}] {operation}",
        [
            ("detail", _details.Length == 0 ? "" : "{" + _details + "}"),
            ("duration", duration),
            ("start", now - duration),
            ("end", now),
            ("steps", shown),
            ("step_count", shown.Count),
        ]);
    }
}

/// <summary>A finished step of a request.</summary>
/// <param name="Name">Upstream's name for the step.</param>
/// <param name="At">Timestamp of its end.</param>
/// <param name="Fields">Details of the step, as <c>{name:value; }</c>; may be empty.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct TraceStep(string Name, long At, string Fields = "");
