using System.Numerics;
using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.TestKit;

namespace Netcd.Simulation.Running;

/// <summary>
/// What happened in one run. Its hash covers the time of every event and whatever is mixed in. Notes for people are
/// kept only while recording, and recording changes nothing else.
/// </summary>
internal sealed class RunTrace(SimScheduler scheduler, bool isRecording)
{
    private readonly List<string> _lines = [];

    public bool IsRecording => isRecording;

    public ulong Hash { get; private set; }

    public IReadOnlyList<string> Lines => _lines;

    public void Mix(long value) => Hash = (BitOperations.RotateLeft(Hash, 23) ^ (ulong)value) * 0x9E3779B97F4A7C15;

    public void Mix(ReadOnlySpan<byte> bytes) => Mix(Crc32C.Update(0, bytes));

    /// <summary>Notes something with the time and the name of the running process.</summary>
    public void Note([InterpolatedStringHandlerArgument("")] ref TraceText text)
    {
        if (isRecording)
        {
            _lines.Add($"{scheduler.Now.TotalSeconds,11:F6} {scheduler.Current?.Process.Name ?? "world",-8} {text.Finish()}");
        }
    }
}
