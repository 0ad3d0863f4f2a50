using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>
/// Validates the policies of a chain (RFC 5280 section 6.1). etcd asks for no particular policy, so a chain fails only
/// if a CA requires one and none reaches the leaf. For that, the deepest level of the RFC's tree is enough.
/// </summary>
internal sealed class PolicyCheck
{
    private const string Any = PolicyExtensions.Any;

    // The valid policies, each with those that continue it in the next certificate. Null after a certificate without
    // policies.
    private Dictionary<string, List<string>>? _valid = new(StringComparer.Ordinal) { [Any] = [Any] };

    // The number of certificates until a policy is required, mapping is forbidden, and "any" no longer counts.
    private long _untilRequired;
    private long _untilNoMapping;
    private long _untilNoAny;

    private PolicyCheck(int length) => _untilRequired = _untilNoMapping = _untilNoAny = length;

    /// <param name="chain">From the leaf to the trusted certificate, whose own policies do not count.</param>
    public static bool Allows(Certificate[] chain)
    {
        if (chain.Length == 1)
        {
            return true;
        }

        var check = new PolicyCheck(chain.Length);
        for (var i = chain.Length - 2; i > 0; i--)
        {
            var policies = chain[i].Extensions.Policies;
            check.Descend(policies, countsAny: check._untilNoAny > 0 || chain[i].IsSelfIssued);
            if (!check.TryMap(policies))
            {
                return false;
            }

            var step = chain[i].IsSelfIssued ? 0 : 1;
            check._untilRequired = CountDown(check._untilRequired, step, policies.RequireExplicit);
            check._untilNoMapping = CountDown(check._untilNoMapping, step, policies.InhibitMapping);
            check._untilNoAny = CountDown(check._untilNoAny, step, policies.InhibitAny);
        }

        var ofLeaf = chain[0].Extensions.Policies;
        check.Descend(ofLeaf, countsAny: check._untilNoAny > 0);
        var isRequired = check._untilRequired <= 1 || ofLeaf.RequireExplicit == 0;
        return !isRequired || check._valid is { Count: > 0 };
    }

    private static long CountDown(long count, int step, long limit) =>
        Math.Min(Math.Max(count - step, 0), limit < 0 ? long.MaxValue : limit);

    private void Descend(PolicyExtensions policies, bool countsAny)
    {
        if (_valid is null || policies.Asserted.Count == 0)
        {
            _valid = null;
            return;
        }

        var expected = _valid.Values.SelectMany(static list => list).ToHashSet(StringComparer.Ordinal);
        _valid = policies.Asserted
            .Where(policy => policy != Any && (expected.Contains(policy) || expected.Contains(Any)))
            .Union(countsAny && policies.Asserted.Contains(Any) ? expected : [], StringComparer.Ordinal)
            .ToDictionary(static one => one, static one => new List<string> { one }, StringComparer.Ordinal);
    }

    private bool TryMap(PolicyExtensions policies)
    {
        if (_valid is null)
        {
            return true;
        }

        foreach (var mapping in policies.Mappings.GroupBy(
            static pair => pair.OfIssuer, static pair => pair.OfSubject, StringComparer.Ordinal))
        {
            if (_untilNoMapping == 0)
            {
                _valid.Remove(mapping.Key);
            }
            else if (mapping.Key == Any || mapping.Contains(Any, StringComparer.Ordinal))
            {
                return false;
            }
            else if (_valid.ContainsKey(mapping.Key) || _valid.ContainsKey(Any))
            {
                _valid[mapping.Key] = [.. mapping];
            }
        }

        return true;
    }
}
