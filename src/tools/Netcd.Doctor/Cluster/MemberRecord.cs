using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Cluster;

/// <summary>Joins what a member has answered at all of its addresses into one record.</summary>
internal static class MemberRecord
{
    /// <summary>Returns null if no endpoint of the member is known.</summary>
    /// <param name="member">The member.</param>
    /// <param name="list">All members.</param>
    /// <param name="own">The endpoints at which members of this cluster have answered.</param>
    /// <param name="all">All observations.</param>
    public static EndpointObservation? Of(
        ListedMember member, IReadOnlyList<ListedMember> list, List<EndpointObservation> own, Observations all)
    {
        var isShared = EndpointText.SharesUrls(member, list);
        var addresses = member.ClientUrls.Select(EndpointText.Address).ToList();
        bool IsAdvertised(EndpointObservation one) => addresses.Contains(EndpointText.Address(one.Endpoint));
        int PagesAt(EndpointObservation one) => one.Metrics.Count(page => page.MemberId() == member.Id);

        // A proxy or a load balancer answers in a member's name, so the member's own address is preferred.
        var records = own.Where(one => one.Statuses[^1].MemberId == member.Id)
            .OrderByDescending(static one => one.Failure is null).ThenByDescending(one => PagesAt(one) > 0)
            .ThenByDescending(one => IsAdvertised(one) != isShared).ToList();
        if (records is not [var best, ..])
        {
            return isShared ? null : all.Endpoints.FirstOrDefault(IsAdvertised);
        }

        var hashed = records.Find(static one => (one.Hash ?? one.Checksum) is not null || one.HashFailure is not null);
        var scraped = own.Prepend(best).MaxBy(PagesAt) ?? best;
        return best with
        {
            Hash = hashed?.Hash,
            Checksum = hashed?.Checksum,
            HashFailure = hashed?.HashFailure,
            Metrics = scraped.Metrics,
        };
    }
}
