using System.Runtime.InteropServices;
using SharpFuzz.Common;

namespace Netcd.Fuzzing.Engine;

/// <summary>
/// Runs libFuzzer inside this process. The instrumented code and libFuzzer share one map with a counter for each edge.
/// Create it before any instrumented code runs.
/// </summary>
internal sealed unsafe class LibFuzzer
{
    // SharpFuzz numbers the edges with 16 bits.
    public const int MapBytes = 1 << 16;

    private static Action<byte[]>? _execute;

    private readonly byte* _map = (byte*)NativeMemory.AllocZeroed(MapBytes);
    private readonly nint _library;

    /// <param name="library">The path of libFuzzer as a shared library.</param>
    public LibFuzzer(string library)
    {
        _library = NativeLibrary.Load(library);
        Trace.SharedMem = _map;
    }

    /// <summary>The counters. libFuzzer clears them before each input.</summary>
    public Span<byte> Map => new(_map, MapBytes);

    /// <summary>Passes inputs to a function. libFuzzer ends the process when it is done.</summary>
    public int Run(string[] options, Action<byte[]> execute)
    {
        _execute = execute;
        var register =
            (delegate* unmanaged<byte*, byte*, void>)NativeLibrary.GetExport(_library, "__sanitizer_cov_8bit_counters_init");
        register(_map, _map + MapBytes);

        var driver = (delegate* unmanaged<int*, nint**, delegate* unmanaged<byte*, nuint, int>, int>)
            NativeLibrary.GetExport(_library, "LLVMFuzzerRunDriver");
        nint[] arguments = [.. options.Prepend("fuzz").Select(Marshal.StringToCoTaskMemUTF8), 0];
        var count = arguments.Length - 1;
        fixed (nint* pinned = arguments)
        {
            var values = pinned;
            return driver(&count, &values, &OnInput);
        }
    }

    [UnmanagedCallersOnly]
    private static int OnInput(byte* data, nuint size)
    {
        Trace.PrevLocation = 0;
        _execute?.Invoke(new ReadOnlySpan<byte>(data, (int)size).ToArray());
        return 0;
    }
}
