using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>What an edit would write.</summary>
/// <param name="Wanted">The key with the bytes to store, and the plain ones if those are encrypted.</param>
/// <param name="IsSame">Whether there is nothing to write.</param>
/// <param name="Notes">Sentences on what is kept, whatever the text says.</param>
/// <param name="Risks">Sentences on each change to what Kubernetes manages or depends on.</param>
public sealed record EditPlan(StoredKey Wanted, bool IsSame, IReadOnlyList<string> Notes, IReadOnlyList<string> Risks);
