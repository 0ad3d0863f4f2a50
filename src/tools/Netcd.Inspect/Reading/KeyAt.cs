namespace Netcd.Inspect.Reading;

/// <summary>A key to read, and the revision to read it at; 0 means the latest.</summary>
public readonly record struct KeyAt(ReadOnlyMemory<byte> Key, long Revision);
