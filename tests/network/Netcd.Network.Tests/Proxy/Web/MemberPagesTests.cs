using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Netcd.Grpc.Server;
using Netcd.Proxy.Web;

namespace Netcd.Proxy.Tests.Web;

public sealed class MemberPagesTests
{
    [Fact]
    public async Task Scrapes_that_arrive_during_a_request_share_the_next_one()
    {
        TaskCompletionSource begun = new(), mayEnd = new();
        var requests = 0;
        await using var member = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = new IPEndPoint(IPAddress.Loopback, 0) }],
            Web = async context =>
            {
                var number = Interlocked.Increment(ref requests);
                begun.TrySetResult();
                await mayEnd.Task;
                await context.Response.WriteAsync($"page {number}");
            },
        });
        await member.StartAsync();
        using var pages = new MemberPages(null, [$"http://{member.EndPoints[0]}"]);
        using var impatient = new CancellationTokenSource();

        var first = pages.MetricsAsync(isTls: false, CancellationToken.None);
        await begun.Task.WaitAsync(TimeSpan.FromMinutes(1));
        var leaving = pages.MetricsAsync(isTls: false, impatient.Token);
        var later = Enumerable.Range(0, 500).Select(_ => pages.MetricsAsync(isTls: false, CancellationToken.None)).ToList();
        await impatient.CancelAsync();
        mayEnd.SetResult();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaving);
        Assert.Equal("page 1", Encoding.UTF8.GetString((await first)!));
        Assert.All(await Task.WhenAll(later), page => Assert.Equal("page 2", Encoding.UTF8.GetString(page!)));
    }
}
