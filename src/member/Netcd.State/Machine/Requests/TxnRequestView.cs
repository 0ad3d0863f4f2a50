using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>
/// etcdserverpb.TxnRequest read in place. Each of its lists is read by a pass over its part of the message, so that
/// nothing is allocated.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct TxnRequestView
{
    private const int CompareField = 1;
    private const int SuccessField = 2;
    private const int FailureField = 3;

    private readonly Occurrences _compares;
    private readonly Occurrences _success;
    private readonly Occurrences _failure;

    private TxnRequestView(ReadOnlySpan<byte> message)
    {
        Message = message;
        var reader = new ProtoReader(message);
        for (var start = 0; reader.TryReadTag(out var field, out var wireType); start = reader.Position)
        {
            if (field > FailureField || wireType != WireType.Bytes)
            {
                reader.Skip(wireType);
                continue;
            }

            reader.ReadBytes(wireType);
            ref var list = ref field == CompareField ? ref _compares
                : ref field == SuccessField ? ref _success
                : ref _failure;
            list = new Occurrences(list.Count + 1, list.Count == 0 ? start : list.Start, reader.Position);
        }
    }

    /// <summary>The whole message.</summary>
    public ReadOnlySpan<byte> Message { get; }

    public int CompareCount => _compares.Count;

    public int SuccessCount => _success.Count;

    public int FailureCount => _failure.Count;

    /// <summary>The comparisons; each item is the message of a <see cref="CompareView"/>.</summary>
    public RepeatedMessages Compares => Of(_compares, CompareField);

    /// <summary>The operations; each item is the message of a <see cref="RequestOpView"/>.</summary>
    public RepeatedMessages Success => Of(_success, SuccessField);

    /// <inheritdoc cref="Success"/>
    public RepeatedMessages Failure => Of(_failure, FailureField);

    /// <summary>Returns the operations to run, depending on the result of the comparisons.</summary>
    public RepeatedMessages Branch(bool succeeded) => succeeded ? Success : Failure;

    /// <inheritdoc cref="RangeRequestView.Parse"/>
    public static TxnRequestView Parse(ReadOnlySpan<byte> message) => new(message);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private RepeatedMessages Of(Occurrences list, int field) => new(Message[list.Start..list.End], field);

    /// <summary>How often a field occurs, where it first begins, and where it last ends.</summary>
    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Occurrences(int Count, int Start, int End);
}
