using System.Security.Cryptography;
using System.Text;
using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Live;

namespace Netcd.Recording;

/// <summary>
/// Computes a checksum that changes with the users, the roles and the recipients. No watch reports users and roles, so
/// a change calls for a full snapshot.
/// </summary>
internal sealed class AccessMark(EndpointPages pages, RecorderOptions options)
{
    // Each user and role takes a call, and each call an entry of the log.
    private const int DescribedMax = 200;

    private bool _isPast34;
    private (ulong Revision, string Text)? _described;

    /// <param name="member">The member.</param>
    /// <param name="state">Its state just before.</param>
    /// <param name="cancellation">Stops the wait.</param>
    /// <exception cref="EtcdException">The member did not answer.</exception>
    public async Task<AccessState> ReadAsync(EtcdClient member, SourceState state, CancellationToken cancellation)
    {
        var (isEnabled, details) = (false, "");
        var text = new StringBuilder().AppendJoin(' ', options.Recipients.Select(static one => $"{one}").Order());
        if (await CanAskForStatusAsync(state.Version, cancellation))
        {
            var status = await member.Auth.StatusAsync(cancellation);
            text.Append($" {status.Enabled} {status.AuthRevision}");

            // After a rollback, the same revision can stand for other users. Without any, it is 1.
            if (status.AuthRevision > 1 && _described?.Revision != status.AuthRevision)
            {
                _described = (status.AuthRevision, await DescribeAsync(member.Auth, DescribedMax, cancellation));
            }

            (isEnabled, details) = (status.Enabled, _described?.Text ?? "");
        }
        else
        {
            text.Append(await DescribeAsync(member.Auth, int.MaxValue, cancellation));
        }

        return new AccessState
        {
            Mark = MarkOf($"{text}{details}"),
            EarlyMark = MarkOf($"{text}"),
            IsEnabled = isEnabled,
            Seen = state.Latest,
        };
    }

    private static string MarkOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..SnapshotName.AccessDigits];

    // This cannot see a new password.
    private static async Task<string> DescribeAsync(AuthClient auth, int countMax, CancellationToken cancellation)
    {
        var text = new StringBuilder();
        try
        {
            var users = (await auth.UserListAsync(cancellation)).Users;
            var roles = (await auth.RoleListAsync(cancellation)).Roles;
            if (users.Count + roles.Count > countMax)
            {
                return string.Join('\n', users.Concat(roles));
            }

            foreach (var user in users)
            {
                text.Append($"\n{user} ").AppendJoin(' ', (await auth.UserGetAsync(user, cancellation)).Roles);
            }

            foreach (var role in roles)
            {
                text.Append($"\n{role} ").AppendJoin(
                    ' ',
                    (await auth.RoleGetAsync(role, cancellation)).Perm
                        .Select(static one => ((int)one.PermType, one.Key.ToBase64(), one.RangeEnd.ToBase64())));
            }
        }
        catch (EtcdException problem) when (problem.Code == StatusCode.FailedPrecondition)
        {
            // A user or a role was deleted meanwhile, which is a change too.
        }

        return text.ToString();
    }

    // The request becomes an entry of the log, at which members of etcd 3.4 panic. Nothing in gRPC tells whether the
    // cluster has one. If the page cannot be read, the member's own version must do.
    private async Task<bool> CanAskForStatusAsync(string version, CancellationToken cancellation)
    {
        if (!_isPast34 && !IsOld(version))
        {
            _isPast34 = await pages.ReadClusterVersionAsync(cancellation) is not { } cluster
                || (!IsOld(cluster) && cluster != "not_decided");
        }

        return _isPast34;
    }

    private static bool IsOld(string version) =>
        Version.TryParse(version.Split('-')[0], out var parsed) && parsed < new Version(3, 5);
}
