using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Auth;

public sealed class AuthLogTests
{
    // The fields of etcd 3.6.14; those of 3.5 end with the kind of permission.
    [Fact]
    public async Task A_granted_permission_is_logged_with_its_keys()
    {
        var log = new LogLines();
        using var member = await TestMember.StartAsync(change: options => options with { Log = log });
        await member.AskAsync(InternalRequestKind.AuthRoleAdd, Messages.Of((1, "r")));
        await member.AskAsync(
            InternalRequestKind.AuthRoleGrantPermission, Messages.Of((1, "r"), (2, Messages.Of((2, "a"), (3, "b")))));

        // The line is logged after the answer is sent, so wait for another request.
        await member.PutAsync("next", "v");
        Assert.Equal(
            "user-name=r permission-name=READ key=a range-end=b", log.Of("granted/updated a permission to a user"));
    }
}
