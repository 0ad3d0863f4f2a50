namespace Netcd.Client;

/// <summary>
/// Builds a transaction. If all conditions hold, the operations of <c>Then</c> run, otherwise those of
/// <c>Else</c>, all at one revision. Call each part at most once, in the order of the example.
/// </summary>
/// <example>
/// <code>
/// var answer = await client.Kv.Txn()
///     .If(Cmp.Value("key").EqualTo("old"))
///     .Then(Op.Put("key", "new"))
///     .Else(Op.Get("key"))
///     .CommitAsync();
/// if (!answer.Succeeded)
/// {
///     Console.WriteLine(answer.Responses[0].ResponseRange.Kvs[0].Value.ToStringUtf8());
/// }
/// </code>
/// </example>
public sealed class Txn
{
    private readonly IKvClient _kv;
    private readonly TxnRequest _request = new();
    private Part _last = Part.None;

    internal Txn(IKvClient kv) => _kv = kv;

    private enum Part
    {
        None,
        If,
        Then,
        Else,
    }

    /// <summary>Sets the conditions. Without conditions, the operations of <c>Then</c> run.</summary>
    public Txn If(params ReadOnlySpan<Compare> conditions)
    {
        Enter(Part.If);
        foreach (var condition in conditions)
        {
            _request.Compare.Add(condition);
        }

        return this;
    }

    /// <summary>Sets the operations to run if all conditions hold.</summary>
    public Txn Then(params ReadOnlySpan<RequestOp> operations)
    {
        Enter(Part.Then);
        foreach (var operation in operations)
        {
            _request.Success.Add(operation);
        }

        return this;
    }

    /// <summary>Sets the operations to run if a condition does not hold.</summary>
    public Txn Else(params ReadOnlySpan<RequestOp> operations)
    {
        Enter(Part.Else);
        foreach (var operation in operations)
        {
            _request.Failure.Add(operation);
        }

        return this;
    }

    // C# 12, which is the default of .NET 8, has params only for arrays.

    /// <inheritdoc cref="If(ReadOnlySpan{Compare})"/>
    public Txn If(params Compare[] conditions) => If(new ReadOnlySpan<Compare>(conditions));

    /// <inheritdoc cref="Then(ReadOnlySpan{RequestOp})"/>
    public Txn Then(params RequestOp[] operations) => Then(new ReadOnlySpan<RequestOp>(operations));

    /// <inheritdoc cref="Else(ReadOnlySpan{RequestOp})"/>
    public Txn Else(params RequestOp[] operations) => Else(new ReadOnlySpan<RequestOp>(operations));

    /// <summary>Sends the transaction.</summary>
    /// <exception cref="EtcdException">
    /// The server rejected the transaction, or its outcome is unknown (code Unavailable or DeadlineExceeded).
    /// </exception>
    public Task<TxnResponse> CommitAsync(CancellationToken cancellationToken = default) =>
        _kv.TxnAsync(_request, cancellationToken);

    private void Enter(Part part)
    {
        if (part <= _last)
        {
            throw new InvalidOperationException(
                part == _last ? $"cannot call {part} twice!" : $"cannot call {part} after {_last}!");
        }

        _last = part;
    }
}
