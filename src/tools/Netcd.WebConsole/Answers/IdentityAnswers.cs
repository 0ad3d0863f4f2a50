using Netcd.Base;
using Netcd.Client;
using Netcd.Live;
using Netcd.Proto.EtcdServer;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The cluster's ID and the names of its members, because etcd has no name for a cluster.</summary>
/// <remarks>If the cluster refuses or does not answer, the last answer stays. Before the first, it is empty.</remarks>
internal sealed class IdentityAnswers
{
    private const int NamesMax = 20;

    // A browser opens only six connections, so this request must not hold one for long.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private MemberListResponse _known = new();

    // Guards _known.
    private SemaphoreSlim Turn { get; } = new(1);

    public async Task AnswerAsync(Question question, ClusterSource source)
    {
        await question.WaitAsync(Turn);

        // Failed logins cost the cluster time, and fill its log.
        if (source.Clock.Failure?.Kind != "credentials")
        {
            _known = await ListAsync(question, source) ?? _known;
        }

        var names = _known.Members.Select(static member => member.Name).Where(static name => name.Length > 0)
            .Order(StringComparer.Ordinal).Take(NamesMax);
        await question.SendAsync(
            new()
            {
                ["id"] = _known.Header is { ClusterId: not 0 and var id } ? $"{id:x}" : "",
                ["names"] = Question.List(names, static name => ValueAnswers.Cut(VisibleText.Of(name))),
            },
            command: null);
    }

    // The request is serializable, so it needs no quorum. It does not take a turn from the questions that read keys.
    private static async Task<MemberListResponse?> ListAsync(Question question, ClusterSource source)
    {
        try
        {
            var client = ((ClusterReader)await source.BorrowAsync(question)).Client.WithTimeout(Timeout);
            return await client.Cluster.MemberListAsync(isLinearizable: false, question.Cancellation);
        }
        catch (EtcdException)
        {
            return null;
        }
    }
}
