using Netcd.Doctor.Results;

namespace Netcd.Doctor.Stopped;

/// <summary>The lines that describe a stopped member.</summary>
internal static class DirectoryFacts
{
    public static IEnumerable<string> Of(DirectoryObservations seen)
    {
        yield return $"directory: {seen.DataDirectory}";
        if (seen.LastError is { } error)
        {
            yield return $"its last run ended with: {error.Text}";
        }

        if (seen.Log is { } log)
        {
            var name = seen.Members.FirstOrDefault(member => member.Id == log.MemberId)?.Name;
            yield return $"this member: {Named(name, log.MemberId)}";
            yield return $"cluster ID: {log.ClusterId}";
        }

        foreach (var member in seen.Members)
        {
            yield return $"{(member.IsLearner ? "learner" : "voter")}: {Named(member.Name, member.Id)} "
                + $"at {string.Join(',', member.PeerUrls)}";
        }

        if (seen.Database is not null || seen.Started is not null)
        {
            yield return $"cluster version: {(seen.ClusterVersion.Length > 0 ? seen.ClusterVersion : "none yet")}";
            yield return $"storage version: {seen.Database?.StorageVersion ?? "none, as before etcd 3.6"}";
        }

        if (seen.Log is not null)
        {
            yield return $"last entry: {seen.Log.Last}";
            yield return $"committed: {seen.Log.Committed}";
        }

        if (seen.Database is { } database)
        {
            yield return $"applied to the database: {database.Applied}";
        }

        if (seen.Started is { } state)
        {
            yield return $"revision after the start: {state.Revision}";
            yield return $"size: {Phrases.Bytes(state.SizeBytes)}, {Phrases.Bytes(state.InUseBytes)} in use";
        }
    }

    private static string Named(string? name, string id) => name is { Length: > 0 } ? $"{name} ({id})" : id;
}
