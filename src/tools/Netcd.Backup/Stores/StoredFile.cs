namespace Netcd.Backup.Stores;

/// <summary>An entry in the listing of a store.</summary>
public readonly record struct StoredFile(string Name, long Bytes);
