using System.Collections.Immutable;

namespace Netcd.Simulation.Model;

/// <param name="Password">In plain text; null for a user who has only a certificate.</param>
/// <param name="PasswordSetAt">The entry that has set the password. Older tokens are invalid.</param>
/// <param name="Roles">The user's roles.</param>
internal sealed record ModelUser(string? Password, int PasswordSetAt, ImmutableSortedSet<string> Roles);
