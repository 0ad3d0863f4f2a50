using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// The term in a header is that of an entry which the member has applied. Clients such as Patroni recognize a stale answer by it.
/// </summary>
internal sealed class TermCheck(EtcdModel model)
{
    // The term of each entry. Index 0 stands for the empty log.
    private readonly List<ulong> _terms = [0];
    private readonly Dictionary<ulong, int> _firstIndexes = [];

    /// <summary>Notes the next entry of the log.</summary>
    public void Add(ulong term)
    {
        _firstIndexes.TryAdd(term, _terms.Count);
        _terms.Add(term);
    }

    /// <summary>Returns what is wrong with the term of an answer, or null.</summary>
    public string? FindProblem(ClientCall call, ResponseHeader header)
    {
        var term = header.RaftTerm;
        if (!_firstIndexes.TryGetValue(term, out var first) || first > call.Link.StoredIndex)
        {
            return $"term {term}, but the member has applied no entry of it";
        }

        if (term < _terms[call.FirstIndex])
        {
            return $"term {term}, but an entry of term {_terms[call.FirstIndex]} was applied before";
        }

        return call.Request is RangeRequest && header.Revision < model[first].Revision
            ? $"term {term} with revision {header.Revision}, but that term began at revision {model[first].Revision}"
            : null;
    }
}
