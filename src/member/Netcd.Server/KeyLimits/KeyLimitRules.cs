namespace Netcd.Server.KeyLimits;

/// <summary>
/// The rules of one file, in a tree with an edge for each byte and each wildcard. So the time of a search depends on
/// the key, and hardly on the number of rules. Immutable.
/// </summary>
public sealed class KeyLimitRules
{
    private readonly Node _root = new();

    internal KeyLimitRules(IReadOnlyList<KeyLimit> rules)
    {
        All = rules;
        foreach (var rule in rules)
        {
            var node = _root;
            for (var part = 0; part < rule.Pattern.Literals.Count; part++)
            {
                node = part == 0 ? node
                    : rule.Pattern.Wildcards[part - 1] == Wildcard.Folder ? node.Folder ??= new Node()
                    : node.Kind ??= new Node();
                node = rule.Pattern.Literals[part].Aggregate(node, static (parent, next) => parent.Extend(next));
            }

            node.Rule = rule;
        }
    }

    public IReadOnlyList<KeyLimit> All { get; }

    /// <summary>Fills a list with the prefixes of a key that have a rule, each with the rule that applies.</summary>
    internal void Match(ReadOnlySpan<byte> key, List<(int Length, KeyLimit Rule)> matches)
    {
        matches.Clear();
        Match(_root, key, 0, matches);
    }

    private static void Match(Node? node, ReadOnlySpan<byte> key, int position, List<(int, KeyLimit)> matches)
    {
        for (; node is not null; position++)
        {
            if (node.Rule is { } rule)
            {
                Add(matches, position, rule);
            }

            var rest = key[position..];
            if (node.Folder is { } folder && PrefixPattern.LengthOf(Wildcard.Folder, rest) is > 0 and var one)
            {
                Match(folder, key, position + one, matches);
            }

            if (node.Kind is { } kind && PrefixPattern.LengthOf(Wildcard.Kind, rest) is > 0 and var both)
            {
                Match(kind, key, position + both, matches);
            }

            node = rest.IsEmpty ? null : node.Find(rest[0]);
        }
    }

    private static void Add(List<(int Length, KeyLimit Rule)> matches, int length, KeyLimit rule)
    {
        for (var i = 0; i < matches.Count; i++)
        {
            if (matches[i].Length == length)
            {
                matches[i] = rule.Overrides(matches[i].Rule) ? (length, rule) : matches[i];
                return;
            }
        }

        matches.Add((length, rule));
    }

    private sealed class Node
    {
        // Most nodes have one child. The others are its siblings.
        private Node? _child;
        private Node? _sibling;
        private byte _edge;

        public KeyLimit? Rule { get; set; }

        public Node? Folder { get; set; }

        public Node? Kind { get; set; }

        public Node? Find(byte edge)
        {
            var child = _child;
            while (child is not null && child._edge != edge)
            {
                child = child._sibling;
            }

            return child;
        }

        public Node Extend(byte edge) => Find(edge) ?? (_child = new Node { _edge = edge, _sibling = _child });
    }
}
