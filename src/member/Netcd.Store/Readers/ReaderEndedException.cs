namespace Netcd.Store.Readers;

/// <summary>The data of this reader was released, because the space that it took was needed.</summary>
public sealed class ReaderEndedException() : Exception("the client read too slowly, and the space was needed");
