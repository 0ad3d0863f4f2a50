using System.Text;
using Netcd.Api.Auth.Tokens;
using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.Grpc.Counting;
using Netcd.Server;
using Netcd.State.Machine.Auth;

namespace Netcd.Api.Access;

/// <summary>
/// Identifies the caller of a method and checks the method's rule. Null means that the call may continue. While
/// authentication is off, nothing is checked and tokens are ignored. A certificate still names a user, because
/// authentication may be on when the request is carried out. Upstream: AuthInfoFromCtx in
/// server/etcdserver/v3_server.go.
/// </summary>
/// <remarks>
/// The bytes of the last certificate's name are kept. The name and its bytes are replaced as one, and the name is
/// compared at each call.
/// </remarks>
/// <param name="member">The member, which has the users and roles.</param>
/// <param name="tokens">Checks the tokens.</param>
/// <param name="trustsCertificates">--client-cert-auth: whether the common name of a client certificate is a user
/// name.</param>
internal sealed class CallerGate(IMember member, ITokenProvider tokens, bool trustsCertificates)
{
    private const string BearerPrefix = "Bearer ";
    private static readonly Status BadToken = ErrorTable.For(Refusal.InvalidAuthToken);

    // API servers share one name, so their calls allocate nothing for it. Any thread replaces it.
    private volatile EncodedName _lastName = new("", []);

    /// <summary>
    /// Identifies the caller of a unary call. Returns an error if the method's rule forbids the call.
    /// </summary>
    public Status? Admit(AccessRule rule, in CallHead head, out CallerIdentity caller)
    {
        if (!member.Auth.IsEnabled || rule == AccessRule.Open)
        {
            caller = rule == AccessRule.Open ? default : ByCertificate(CommonName(head));
            return null;
        }

        return TryGetToken(head.Metadata, out var token)
            ? IdentifyToken(token, head.Peer.Usage, out caller) ?? Check(rule, caller)
            : Check(rule, caller = (head.Metadata as KnownCaller)?.Identity ?? ByCertificate(CommonName(head)));
    }

    /// <summary>
    /// Identifies the caller of a request on a stream. Returns an error if the method's rule forbids the request.
    /// </summary>
    public Status? Admit(AccessRule rule, Credentials credentials, out CallerIdentity caller)
    {
        if (!member.Auth.IsEnabled || rule == AccessRule.Open)
        {
            caller = rule == AccessRule.Open ? default : ByCertificate(credentials.CommonName);
            return null;
        }

        return credentials.Token is { } token
            ? IdentifyToken(token, credentials.Usage, out caller) ?? Check(rule, caller)
            : Check(rule, caller = credentials.Known?.Identity ?? ByCertificate(credentials.CommonName));
    }

    /// <summary>
    /// Returns the credentials to keep while a call waits for a read index. The caller is identified only afterwards,
    /// as in etcd: by then this member has applied every login that was answered before the call, and knows whether
    /// authentication is on.
    /// </summary>
    public Credentials WaitingCredentialsOf(in CallHead head) => CredentialsOf(head);

    /// <summary>Returns the credentials to keep for a stream.</summary>
    public Credentials CredentialsOf(in CallHead head)
    {
        if (head.Metadata is KnownCaller known)
        {
            return Credentials.None with { Known = known };
        }

        var hasToken = TryGetToken(head.Metadata, out var token);
        var name = CommonName(head);
        return hasToken || name is not null
            ? new Credentials(hasToken ? token.ToArray() : null, name) { Usage = head.Peer.Usage }
            : Credentials.None;
    }

    /// <summary>Returns an error if the caller does not have the role root.</summary>
    public Status? RequireRoot(in CallerIdentity caller) =>
        AuthRefusals.Of(member.Auth.CheckRoot(caller.Name)) is var refusal && refusal != Refusal.None
            ? ErrorTable.For(refusal)
            : null;

    /// <summary>
    /// Checks whether a token that another member passes on belongs to a root user. Waits until the token's login has
    /// been applied.
    /// </summary>
    public async Task<Refusal> JudgeRootAsync(string? text, TimeProvider time, CancellationToken cancellation)
    {
        if (string.IsNullOrEmpty(text))
        {
            return AuthRefusals.Of(member.Auth.CheckRoot([]));
        }

        var token = Encoding.UTF8.GetBytes(
            text.StartsWith(BearerPrefix, StringComparison.Ordinal) ? text[BearerPrefix.Length..] : text);
        var waited = TimeSpan.Zero;
        while (member.Auth.IsEnabled && tokens.MustWait(token) && waited < ApiLimits.TokenWaitLimit)
        {
            await Task.Delay(ApiLimits.TokenWaitRound, time, cancellation);
            waited += ApiLimits.TokenWaitRound;
        }

        return !member.Auth.IsEnabled ? Refusal.None
            : tokens.TryIdentify(token, out var caller) ? AuthRefusals.Of(member.Auth.CheckRoot(caller.Name))
            : Refusal.InvalidAuthToken;
    }

    /// <summary>Whether a call must wait until this member has applied more of the log.</summary>
    public bool MustWait(IMetadata metadata, out ReadOnlySpan<byte> token)
    {
        token = default;
        return member.Auth.IsEnabled && TryGetToken(metadata, out token) && tokens.MustWait(token);
    }

    /// <inheritdoc cref="MustWait(IMetadata, out ReadOnlySpan{byte})"/>
    public bool MustWait(Credentials credentials) =>
        member.Auth.IsEnabled && credentials.Token is { } token && tokens.MustWait(token);

    /// <summary>
    /// Returns a call's token. <c>token</c> takes precedence over <c>authorization</c>, whatever they contain.
    /// </summary>
    public static bool TryGetToken(IMetadata metadata, out ReadOnlySpan<byte> token)
    {
        if (!metadata.TryGetValue("token", out token) && !metadata.TryGetValue("authorization", out token))
        {
            return false;
        }

        if (token.StartsWith("Bearer "u8))
        {
            token = token["Bearer ".Length..];
        }

        return true;
    }

    private Status? IdentifyToken(ReadOnlySpan<byte> token, ConnectionUsage? usage, out CallerIdentity caller)
    {
        if (!tokens.TryIdentify(token, out caller))
        {
            return BadToken;
        }

        usage?.User = caller.Name;
        return null;
    }

    private Status? Check(AccessRule rule, in CallerIdentity caller) => rule switch
    {
        AccessRule.User when !caller.IsPresent => ErrorTable.For(Refusal.UserEmpty),
        AccessRule.Root => RequireRoot(caller),
        _ => null,
    };

    // The gateway's own certificate does not identify the user for whom it makes calls.
    private string? CommonName(in CallHead head) =>
        trustsCertificates && head.Peer.Certificate is not null
            && !head.Metadata.TryGetValue("grpcgateway-accept", out _)
            ? head.Peer.CommonName
            : null;

    private CallerIdentity ByCertificate(string? name)
    {
        if (name is null)
        {
            return default;
        }

        var known = _lastName;
        if (!string.Equals(known.Text, name, StringComparison.Ordinal))
        {
            _lastName = known = new EncodedName(name, Encoding.UTF8.GetBytes(name));
        }

        return new CallerIdentity(known.Bytes, null);
    }

    private sealed record EncodedName(string Text, byte[] Bytes);
}
