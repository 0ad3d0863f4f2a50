using Netcd.Api.Errors;

namespace Netcd.Api.Tests.Errors;

public sealed class ErrorTableTests
{
    [Fact]
    public void Every_refusal_has_a_status()
    {
        foreach (var refusal in Enum.GetValues<Refusal>())
        {
            if (refusal != Refusal.None)
            {
                Assert.False(ErrorTable.For(refusal).IsOK);
                Assert.NotEmpty(ErrorTable.For(refusal).Message);
            }
        }
    }

    [Fact]
    public void Cancel_reasons_are_formatted_like_grpc_gos_statuses() =>
        Assert.Equal(
            "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
            ErrorTable.AsText(ErrorTable.For(Refusal.PermissionDenied)));
}
