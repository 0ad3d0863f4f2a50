namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// The rules of one file, in a tree whose edges are runs of bytes, or wildcards. So the time of a search depends on
/// the key, and hardly on the number of rules. Immutable.
/// </summary>
public sealed class KeyLimitRules
{
    private readonly Node _root = new();

    // Of two rules that match the same prefix, the earlier one here applies.
    private readonly KeyLimit[] _ranked;
    private readonly bool _hasExemptions;

    internal KeyLimitRules(IReadOnlyList<KeyLimit> rules)
    {
        (All, _ranked) = (rules, [.. rules.OrderBy(static rule => rule.Pattern.Wildcards.Count)]);
        _hasExemptions = rules.Any(static rule => rule.Action == KeyLimitAction.None);
        foreach (var (rank, rule) in _ranked.Index())
        {
            var node = _root;
            for (var part = 0; part < rule.Pattern.Literals.Count; part++)
            {
                node = part == 0 ? node
                    : rule.Pattern.Wildcards[part - 1] == Wildcard.Folder ? node.Folder ??= new Node()
                    : node.Kind ??= new Node();
                node = node.Extend(rule.Pattern.Literals[part]);
            }

            node.Rank = rank;
        }
    }

    /// <summary>In the order of the file.</summary>
    public IReadOnlyList<KeyLimit> All { get; }

    internal KeyLimit this[int rank] => _ranked[rank];

    /// <summary>Returns the prefixes of a key that have a rule, each with the rule that applies.</summary>
    internal List<(int Length, KeyLimit Rule)> Match(ReadOnlySpan<byte> key)
    {
        for (var room = 4; ; room *= 4)
        {
            var matches = new (int Length, int Rank)[room];
            if (Match(key, matches) is var count && count <= room)
            {
                return [.. matches.Take(count).Select(match => (match.Length, _ranked[match.Rank]))];
            }
        }
    }

    /// <summary>Does the same without allocating. Returns their number, or more than fit.</summary>
    internal int Match(ReadOnlySpan<byte> key, Span<(int Length, int Rank)> matches) =>
        Match(_root, key, 0, matches, 0) is not (> 0 and var count) || ApiServerKeys.Contains(key) ? 0
        : _hasExemptions && count <= matches.Length ? Exempt(matches[..count])
        : count;

    private static int Match(Node? node, ReadOnlySpan<byte> key, int position, Span<(int, int)> matches, int count)
    {
        for (; node is not null && count <= matches.Length; position += node?.Edge.Length ?? 0)
        {
            count = node.Rank < 0 ? count : Add(matches, count, position, node.Rank);
            var rest = key[position..];
            if (node.Folder is { } folder && PrefixPattern.LengthOf(Wildcard.Folder, rest) is > 0 and var one)
            {
                count = Match(folder, key, position + one, matches, count);
            }

            if (node.Kind is { } kind && PrefixPattern.LengthOf(Wildcard.Kind, rest) is > 0 and var both)
            {
                count = Match(kind, key, position + both, matches, count);
            }

            node = node.Find(rest);
        }

        return count;
    }

    private static int Add(Span<(int Length, int Rank)> matches, int count, int length, int rank)
    {
        foreach (ref var match in matches[..count])
        {
            if (match.Length == length)
            {
                match.Rank = Math.Min(match.Rank, rank);
                return count;
            }
        }

        if (count < matches.Length)
        {
            matches[count] = (length, rank);
        }

        return count + 1;
    }

    // Under a prefix with "none", only the rules apply that spell out that prefix. Returns how many matches are left.
    private int Exempt(Span<(int Length, int Rank)> matches)
    {
        var (exempt, kept) = (-1, 0);
        foreach (var (length, rank) in matches)
        {
            exempt = _ranked[rank].Action == KeyLimitAction.None ? Math.Max(exempt, length) : exempt;
        }

        foreach (var match in matches)
        {
            if (exempt < 0 || (match.Length > exempt && _ranked[match.Rank].Pattern.Literals[0].Length >= exempt))
            {
                matches[kept++] = match;
            }
        }

        return kept;
    }

    private sealed class Node
    {
        // The first byte of each child's edge.
        private byte[] _firsts = [];
        private Node[] _children = [];

        /// <summary>The bytes that lead here from the parent.</summary>
        public byte[] Edge { get; private set; } = [];

        /// <summary>The rule that ends here; -1 for none.</summary>
        public int Rank { get; set; } = -1;

        public Node? Folder { get; set; }

        public Node? Kind { get; set; }

        /// <summary>Returns the child with whose edge a text begins.</summary>
        public Node? Find(ReadOnlySpan<byte> text)
        {
            for (var at = 0; at < _firsts.Length && !text.IsEmpty; at++)
            {
                if (_firsts[at] == text[0])
                {
                    return text.StartsWith(_children[at].Edge) ? _children[at] : null;
                }
            }

            return null;
        }

        /// <summary>Returns the node at the end of a text, and creates it if it is missing.</summary>
        public Node Extend(ReadOnlySpan<byte> text)
        {
            var node = this;
            for (; !text.IsEmpty; text = text[node.Edge.Length..])
            {
                var at = node._firsts.AsSpan().IndexOf(text[0]);
                if (at < 0)
                {
                    node.Add(new Node { Edge = text.ToArray() });
                    return node._children[^1];
                }

                var child = node._children[at];
                if (text.CommonPrefixLength(child.Edge) is var common && common < child.Edge.Length)
                {
                    node._children[at] = new Node { Edge = child.Edge[..common] };
                    child.Edge = child.Edge[common..];
                    node._children[at].Add(child);
                }

                node = node._children[at];
            }

            return node;
        }

        private void Add(Node child) => (_firsts, _children) = ([.. _firsts, child.Edge[0]], [.. _children, child]);
    }
}
