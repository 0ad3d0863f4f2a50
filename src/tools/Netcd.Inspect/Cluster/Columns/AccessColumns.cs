using Netcd.Inspect.Cluster.Objects;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>Columns for permissions, certificates and admission control.</summary>
internal static class AccessColumns
{
    public static ColumnLayout? Find(string kind) => kind switch
    {
        "RoleBinding" or "ClusterRoleBinding" => new("NAME|ROLE|AGE|+USERS|+GROUPS|+SERVICEACCOUNTS", Binding),
        "CertificateSigningRequest" => new(
            "NAME|AGE|SIGNERNAME|REQUESTOR|REQUESTEDDURATION|CONDITION", SigningRequest),
        "ClusterTrustBundle" => new(
            "NAME|SIGNERNAME", (item, _) => [Name(item), item["spec"]["signerName"].TextOr(CellText.None)]),
        "PodCertificateRequest" => new(
            "NAME|PODNAME|SERVICEACCOUNTNAME|NODENAME|SIGNERNAME|STATE|UNVERIFIEDUSERANNOTATIONS", PodRequest),
        "MutatingWebhookConfiguration" or "ValidatingWebhookConfiguration" => new(
            "NAME|WEBHOOKS|AGE", (item, now) => [Name(item), $"{item["webhooks"].Count}", AgeOf(item, now)]),
        "ValidatingAdmissionPolicy" => new(
            "NAME|VALIDATIONS|PARAMKIND|AGE", (item, now) => Policy(item, item["spec"]["validations"], now)),
        "MutatingAdmissionPolicy" => new(
            "NAME|MUTATIONS|PARAMKIND|AGE", (item, now) => Policy(item, item["spec"]["mutations"], now)),
        "ValidatingAdmissionPolicyBinding" or "MutatingAdmissionPolicyBinding" => new(
            "NAME|POLICYNAME|PARAMREF|AGE", PolicyBinding),
        _ => null,
    };

    private static string[] Binding(ObjectPart item, DateTimeOffset now)
    {
        var role = item["roleRef"];
        var subjects = item["subjects"].Items.ToLookup(
            subject => subject["kind"].Text,
            subject => subject["kind"].Text == "ServiceAccount" && subject["namespace"].Text.Length > 0
                ? $"{subject["namespace"].Text}/{subject["name"].Text}"
                : subject["name"].Text);
        return
        [
            Name(item), $"{role["kind"].Text}/{role["name"].Text}", AgeOf(item, now),
            string.Join(", ", subjects["User"]), string.Join(", ", subjects["Group"]),
            string.Join(", ", subjects["ServiceAccount"]),
        ];
    }

    private static string[] SigningRequest(ObjectPart item, DateTimeOffset now)
    {
        var (spec, status) = (item["spec"], item["status"]);
        var conditions = status["conditions"].Items.Select(condition => condition["type"].Text).ToHashSet();
        var condition = conditions.Contains("Denied") ? "Denied"
            : conditions.Contains("Approved") ? "Approved"
            : "Pending";
        return
        [
            Name(item), AgeOf(item, now), spec["signerName"].TextOr(CellText.None), spec["username"].Text,
            spec["expirationSeconds"].Exists
                ? Age.Format(TimeSpan.FromSeconds(spec["expirationSeconds"].Number))
                : CellText.None,
            condition + (conditions.Contains("Failed") ? ",Failed" : "")
                + (status["certificate"].Text.Length > 0 ? ",Issued" : ""),
        ];
    }

    private static string[] PodRequest(ObjectPart item, DateTimeOffset now)
    {
        var spec = item["spec"];
        var state = item["status"]["conditions"].Items.Select(condition => condition["type"].Text)
            .LastOrDefault(type => type is "Issued" or "Denied" or "Failed") ?? "Pending";
        return
        [
            Name(item), spec["podName"].Text, spec["serviceAccountName"].Text, spec["nodeName"].Text,
            spec["signerName"].Text, state, CellText.Labels(spec["unverifiedUserAnnotations"]),
        ];
    }

    private static string[] Policy(ObjectPart item, ObjectPart rules, DateTimeOffset now)
    {
        var parameters = item["spec"]["paramKind"];
        return
        [
            Name(item), $"{rules.Count}",
            parameters.Exists ? $"{parameters["apiVersion"].Text}/{parameters["kind"].Text}" : CellText.Unset,
            AgeOf(item, now),
        ];
    }

    private static string[] PolicyBinding(ObjectPart item, DateTimeOffset now)
    {
        var parameters = item["spec"]["paramRef"];
        var reference = parameters["name"].Text.Length > 0
            ? $"{parameters["namespace"].TextOr("*")}/{parameters["name"].Text}"
            : parameters["selector"].Exists ? CellText.Selector(parameters["selector"]) : CellText.Unset;
        return [Name(item), item["spec"]["policyName"].Text, reference, AgeOf(item, now)];
    }
}
