using System.IO.Pipes;
using Netcd.Grpc.Tls;

namespace Netcd.Tls.Tests.Released;

public sealed class WatchedFileTests
{
    [Fact]
    public void A_pipe_is_read_once_and_keeps_its_contents()
    {
        using var writer = new AnonymousPipeServerStream(PipeDirection.Out);
        using var readingEnd = writer.ClientSafePipeHandle;
        var file = new WatchedFile($"/dev/fd/{readingEnd.DangerousGetHandle()}", TimeProvider.System);
        writer.Write("certificate"u8);
        writer.SafePipeHandle.Dispose();

        Assert.True(file.Refresh());
        Assert.False(file.Refresh());
        Assert.Equal("certificate"u8, file.Contents);
    }
}
