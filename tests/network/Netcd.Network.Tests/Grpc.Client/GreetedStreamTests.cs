namespace Netcd.Grpc.Client.Tests;

public sealed class GreetedStreamTests
{
    // The framework reports the error of its reader or of its writer, whichever comes first. Both must say that no call was sent.
    [Theory]
    [InlineData("")]
    [InlineData("HTTP/1.1 400 Bad Request")]
    public async Task Without_a_greeting_every_read_fails_like_the_preface(string answer)
    {
        var preface = new byte[24];
        await using var stream = new GreetedStream(
            new MemoryStream([.. preface, .. System.Text.Encoding.ASCII.GetBytes(answer)]), static () => Assert.Fail("greeted"), static () => { });
        var waiting = stream.ReadAsync(new byte[100]).AsTask();

        await Assert.ThrowsAsync<NoGreetingException>(() => stream.WriteAsync(preface).AsTask());

        await Assert.ThrowsAsync<NoGreetingException>(() => waiting);
        await Assert.ThrowsAsync<NoGreetingException>(() => stream.ReadAsync(new byte[100]).AsTask());
    }
}
