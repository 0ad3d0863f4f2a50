namespace Netcd.Server.Shared;

/// <summary>When and how often a member has given up the lead because of its disk.</summary>
/// <param name="Attempts">All its attempts to transfer the lead for that reason.</param>
/// <param name="Terms">The terms that it has given up lately, each soon after the one before.</param>
/// <param name="At">The timestamp of the last attempt.</param>
internal sealed record SlowDiskRecord(int Attempts, int Terms, long At);
