namespace Netcd.Load.Neighbours;

/// <summary>What the second client has seen since its last report.</summary>
/// <param name="Operations">How many operations have ended.</param>
/// <param name="WaitMilliseconds">The longest wait, including operations that have not ended yet.</param>
/// <param name="Operation">The operation that waited longest.</param>
/// <param name="IsLeaseLost">Whether a renewal or a read has found the lease or its key gone.</param>
/// <param name="Error">The first failure of an operation.</param>
internal sealed record BystanderReport(
    long Operations, double WaitMilliseconds, string Operation, bool IsLeaseLost, string? Error)
{
    public static BystanderReport Empty { get; } = new(0, 0, "", IsLeaseLost: false, null);

    public BystanderReport Add(BystanderReport other) => new(
        Operations + other.Operations, Math.Max(WaitMilliseconds, other.WaitMilliseconds),
        WaitMilliseconds >= other.WaitMilliseconds ? Operation : other.Operation, IsLeaseLost || other.IsLeaseLost,
        Error ?? other.Error);
}
