namespace Netcd.Bbolt.Salvage;

/// <summary>Receives what can be read of a tree or a leaf, in key order.</summary>
public interface ISalvageVisitor
{
    void Visit(in FoundEntry entry);

    /// <summary>Entries may be missing between the last one and the next.</summary>
    void Lose(string problem);
}
