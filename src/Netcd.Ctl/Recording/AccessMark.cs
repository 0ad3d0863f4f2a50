using System.Security.Cryptography;
using System.Text;
using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Ctl.Session;
using Netcd.Grpc;

namespace Netcd.Ctl.Recording;

/// <summary>
/// Computes a checksum that changes with the users, the roles and the recipients. No watch reports users and roles, so
/// a change calls for a full snapshot.
/// </summary>
internal sealed class AccessMark(EndpointPages pages, RecorderOptions options)
{
    private bool _isPast34;

    /// <exception cref="EtcdException">The member did not answer.</exception>
    public async Task<string> ReadAsync(EtcdClient member, string version, CancellationToken cancellation)
    {
        var text = new StringBuilder().AppendJoin(' ', options.Recipients.Select(static one => $"{one}").Order());
        if (await CanAskForStatusAsync(version, cancellation))
        {
            var status = await member.Auth.StatusAsync(cancellation);
            text.Append($" {status.Enabled} {status.AuthRevision}");
        }
        else
        {
            await DescribeAsync(member.Auth, text, cancellation);
        }

        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString()));
        return Convert.ToHexStringLower(hash)[..SnapshotName.AccessDigits];
    }

    // This cannot see a new password.
    private static async Task DescribeAsync(AuthClient auth, StringBuilder text, CancellationToken cancellation)
    {
        try
        {
            foreach (var user in (await auth.UserListAsync(cancellation)).Users)
            {
                text.Append($"\n{user} ").AppendJoin(' ', (await auth.UserGetAsync(user, cancellation)).Roles);
            }

            foreach (var role in (await auth.RoleListAsync(cancellation)).Roles)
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
