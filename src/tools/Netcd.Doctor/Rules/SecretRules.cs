using Netcd.Doctor.Cluster;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Whether the secrets of Kubernetes can be read from the members' files.</summary>
internal static class SecretRules
{
    public static IEnumerable<RuleResult> PlainText(ClusterView cluster) => cluster.Observations.Secrets switch
    {
        { HasPlain: true } seen =>
        [
            new Finding("plain-secrets", Severity.Note, "The API server stores secrets in plain text.")
            {
                Evidence = [$"The store has {Phrases.Count(seen.Count, "secret")}, and not all are encrypted."],
                Consequence = "Anybody who gets a member's disk or a backup can read them.",
                Next =
                [
                    new("See which ones.", cluster.Etcdctl("k8s audit-secrets")),
                    new("Give all API servers the same --encryption-provider-config, with a key before the provider "
                        + "identity. Keep a copy of that file, because no backup can be read without it."),
                    new(
                        "When all of them run with it, write each secret again.",
                        "kubectl get secrets --all-namespaces -o json | kubectl replace -f -"),
                    new(
                        "Then remove the plain copies from the members' files. It shows its plan first.",
                        cluster.Etcdctl("reclaim --erase")),
                ],
            },
        ],
        { } seen when seen.Examined < seen.Count =>
        [
            new SkippedCheck(
                $"the encryption of {Phrases.Count(seen.Count - seen.Examined, "secret")}",
                $"the first {seen.Examined} are encrypted, and etcdctl k8s audit-secrets reads all"),
        ],
        _ when cluster.Observations.SecretsFailure is { } failure =>
            [new SkippedCheck("the encryption of any secrets of Kubernetes", failure.Text)],
        _ => [],
    };
}
