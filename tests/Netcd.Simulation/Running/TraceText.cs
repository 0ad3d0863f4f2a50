using System.Runtime.CompilerServices;

namespace Netcd.Simulation.Running;

/// <summary>The text of a note, which is only built while a trace is recorded.</summary>
[InterpolatedStringHandler]
internal ref struct TraceText
{
    private DefaultInterpolatedStringHandler _text;

    public TraceText(int literalLength, int formattedCount, RunTrace trace, out bool isWanted)
    {
        isWanted = trace.IsRecording;
        _text = isWanted ? new DefaultInterpolatedStringHandler(literalLength, formattedCount) : default;
    }

    public void AppendLiteral(string text) => _text.AppendLiteral(text);

    public void AppendFormatted<T>(T value, string? format = null) => _text.AppendFormatted(value, format);

    public string Finish() => _text.ToStringAndClear();
}
