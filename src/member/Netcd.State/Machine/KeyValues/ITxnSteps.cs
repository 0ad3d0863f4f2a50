using Netcd.State.Machine.Requests;

namespace Netcd.State.Machine.KeyValues;

/// <summary>Is told of the steps of a transaction, so that it can measure them.</summary>
public interface ITxnSteps
{
    /// <param name="request">The transaction, which is about to begin.</param>
    /// <param name="path">The branches that are taken; filled by the first step.</param>
    void Begin(in TxnRequestView request, IReadOnlyList<bool> path);

    /// <summary>Notes the end of the next step.</summary>
    void Mark();
}
