using Netcd.Api.Access;
using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>A streaming method: checks the gate when a call begins, counts it, and opens the call.</summary>
internal abstract class ApiStreamMethod : IStreamHandler
{
    protected ApiStreamMethod(ApiContext api, Rpc rpc, bool clientStreaming)
    {
        Api = api;
        Rule = AccessPolicy.Of(rpc);
        var (service, name) = RpcTraits.NameOf(rpc);
        Method = new Method(service, name, this, clientStreaming, serverStreaming: true)
        {
            IsEndless = RpcTraits.IsEndless(rpc),
        };
        Counters = api.Metrics.AddMethod(clientStreaming ? "bidi_stream" : "server_stream", service, name);
    }

    public Method Method { get; }

    public ApiContext Api { get; }

    public MethodCounters Counters { get; }

    /// <summary>Who may call the method. Checked for each request.</summary>
    public AccessRule Rule { get; }

    /// <summary>Whether a learner may answer calls of this method.</summary>
    protected virtual bool ServesLearner => false;

    public IStreamCall Open(in CallHead head, StreamOut output)
    {
        Counters.Started.Increment();
        var refusal = Api.Gate.Check(head, ServesLearner, isStream: true);
        if (refusal is null)
        {
            return Begin(head, output);
        }

        Counters.Handled(refusal.Code).Increment();
        output.Finish(refusal);
        return RefusedCall.Instance;
    }

    protected abstract IStreamCall Begin(in CallHead head, StreamOut output);
}
