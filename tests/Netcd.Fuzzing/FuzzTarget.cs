using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Netcd.Fuzzing;

/// <summary>
/// Feeds any bytes to a parser. A target catches only the parser's documented refusals, so every exception that leaves
/// it is a crash. It keeps no state between inputs.
/// </summary>
internal abstract class FuzzTarget(string name, int inputBytesMax)
{
    // Room for fixed buffers, and for objects that take far more memory than their encoding. A parser that believes a
    // length in its input exceeds it.
    private const int AllocationBytesFixed = 256 * 1024;
    private const int AllocationBytesPerByte = 1024;
    private const int WarmingBytesMax = 16 << 20;

    public string Name => name;

    public int InputBytesMax => inputBytesMax;

    /// <summary>Returns valid inputs, from netcd's own writers where it has one.</summary>
    public abstract IEnumerable<byte[]> Seeds();

    /// <summary>Runs an input and checks how much memory it allocated. Returns false if the parser refused it.</summary>
    public bool Execute(byte[] input)
    {
        for (var isWarm = false; ; isWarm = true)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var isAccepted = input.Length > 0 && Run(input);
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            if (allocated <= AllocationBytesFixed + ((long)AllocationBytesPerByte * ParsedBytes(input)))
            {
                return isAccepted;
            }

            // The first run may have filled static tables and pools.
            Expect(!isWarm && allocated <= WarmingBytesMax);
        }
    }

    /// <summary>Returns how many bytes the parser gets for an input.</summary>
    protected virtual int ParsedBytes(byte[] input) => input.Length;

    /// <summary>Parses an input of at least one byte, which stays unchanged. Returns false for a refusal.</summary>
    protected abstract bool Run(byte[] input);

    public static void Expect(
        [DoesNotReturnIf(false)] bool condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        if (!condition)
        {
            throw new InvalidOperationException($"expected {text}");
        }
    }
}
