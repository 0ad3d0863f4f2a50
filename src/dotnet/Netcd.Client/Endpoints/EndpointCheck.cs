using Netcd.Base.GoSyntax;

namespace Netcd.Client.Endpoints;

/// <summary>
/// The check of a client's endpoints, whether they come from options, a connection string or the list of members. As in
/// etcd's client, a list works while one of its endpoints does. What the client then ignores becomes a warning.
/// </summary>
internal static class EndpointCheck
{
    /// <summary>Returns the valid endpoints, of which there is at least one.</summary>
    /// <exception cref="UriFormatException">All endpoints are malformed.</exception>
    /// <exception cref="ArgumentException">There is no endpoint.</exception>
    public static List<Endpoint> Parse(IEnumerable<string> endpoints, bool hasTls, List<string> warnings)
    {
        List<Endpoint> valid = [];
        UriFormatException? malformed = null;
        foreach (var text in endpoints.Distinct(StringComparer.Ordinal))
        {
            try
            {
                valid.Add(Endpoint.Parse(text, hasTls));
                warnings.AddRange(WarningsOf(valid[^1], hasTls));
            }
            catch (UriFormatException problem)
            {
                // "a:2379," is split into two endpoints, one of them empty.
                malformed ??= problem;
                if (text.Length > 0)
                {
                    warnings.Add(
                        $"the endpoint {GoText.Quote(ShownEndpoint.Of(text))} is left out: it must look like "
                        + "http://HOST:PORT");
                }
            }
        }

        return valid.Count > 0
            ? valid
            : throw malformed ?? (Exception)new ArgumentException(
                "at least one Endpoint is required in client config", nameof(endpoints));
    }

    private static IEnumerable<string> WarningsOf(Endpoint endpoint, bool hasTls)
    {
        if (endpoint.MayHaveSecret)
        {
            yield return $"the endpoint {GoText.Quote(endpoint.Shown)} has more than an address, but a user or a "
                + "setting has no effect there";
        }

        if (hasTls && !endpoint.IsTls)
        {
            yield return $"the TLS settings have no effect on {GoText.Quote(endpoint.Shown)}, so its connection is "
                + "not encrypted: use https://";
        }
    }
}
