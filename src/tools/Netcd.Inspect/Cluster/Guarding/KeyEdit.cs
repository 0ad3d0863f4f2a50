using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>An edit of one key, in <c>etcdctl edit</c> or in the console. It writes nothing itself.</summary>
public sealed class KeyEdit
{
    private readonly ObjectGuard _guard;
    private readonly IStoreReader _store;
    private readonly SavedObject? _object;

    private KeyEdit(ObjectGuard guard, IStoreReader store, StoredKey stored, SavedObject? item)
    {
        (_guard, _store, _object, Present) = (guard, store, item, item?.Stored ?? stored);
        Value = item is { Problem: { } problem, IsDamaged: false }
            ? throw new ObjectFormatException($"cannot edit the key: {problem}")
            : EditableValue.Read(stored.Key, Present.Readable, guard.Kinds);
    }

    /// <summary>The key, decrypted if it is an encrypted object.</summary>
    public StoredKey Present { get; }

    public EditableValue Value { get; }

    /// <summary>What the user should know before editing; null unless the value is an object of Kubernetes.</summary>
    public string? Advice => _object is null ? null : EditableValue.Advice;

    /// <exception cref="ObjectFormatException">The value has no text form.</exception>
    public static async Task<KeyEdit> OpenAsync(
        ObjectGuard guard, IStoreReader store, StoredKey stored, CancellationToken cancellation) =>
        new(guard, store, stored, await guard.IdentifyAsync(stored, cancellation));

    /// <param name="text">The edited text.</param>
    /// <param name="isExact">See <see cref="EditableValue.Encode"/>.</param>
    /// <param name="cancellation">Stops reading.</param>
    /// <exception cref="ObjectFormatException">The text is not a valid object.</exception>
    public async Task<EditPlan> PlanAsync(string text, bool isExact, CancellationToken cancellation)
    {
        var typed = Present with { Value = Value.Encode(text, isExact), Decrypted = default };
        if (_object is null)
        {
            return new EditPlan(typed, typed.Value.Span.SequenceEqual(Present.Value.Span), [], []);
        }

        var edited = _object.With(typed);
        var (step, risks) = edited.Problem is { } problem
            ? throw new ObjectFormatException(problem)
            : ObjectGuard.Edit(edited, _object);
        var warnings = await _guard.EncodeAsync(_store, [step], cancellation);
        var wanted = step.Outcome switch
        {
            RestoreOutcome.Written => typed with { Value = step.Value },
            RestoreOutcome.Exists => Present,
            _ => throw new ObjectFormatException(step.Reason),
        };
        return new EditPlan(
            _guard.Config?.Decrypt(wanted) ?? wanted, !step.IsWritten,
            [.. edited.Notes.Select(static note => $"The object {note}."), .. warnings],
            [.. risks.Select(static risk => $"{char.ToUpperInvariant(risk[0])}{risk[1..]}.")]);
    }
}
