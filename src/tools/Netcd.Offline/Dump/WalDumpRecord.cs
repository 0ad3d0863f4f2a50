using Netcd.Base.Records;

namespace Netcd.Offline.Dump;

/// <summary>A decoded record of the log.</summary>
/// <param name="Type">Name of the record type.</param>
/// <param name="Text">The contents as readable text.</param>
/// <param name="Entry">The entry; null for other record types.</param>
internal sealed record WalDumpRecord(string Type, string Text, Entry? Entry);
