namespace Netcd.Grpc.Tests;

public sealed class CompletionBatchTests
{
    private readonly CompletionBatch _batch = new();

    [Theory]
    [InlineData(1, "here")]
    [InlineData(4, "here")]
    [InlineData(5, "woken")]
    public void A_loop_sends_for_a_few_connections_and_wakes_many(int count, string expected)
    {
        var connections = Enumerable.Range(0, count).Select(_ => new Connection()).ToList();
        connections.ForEach(Answer);
        connections.ForEach(Answer);
        _batch.FlushHere();
        _batch.FlushHere();
        Assert.All(connections, connection => Assert.Equal([expected], connection.Flushes));
    }

    [Fact]
    public void A_handler_may_use_the_batch_while_its_connection_sends()
    {
        var (second, third) = (new Connection(), new Connection());
        var first = new Connection(() =>
        {
            Answer(third);
            _batch.Flush();
        });
        Answer(first);
        Answer(second);
        _batch.FlushHere();
        Assert.All([first, second, third], connection => Assert.Single(connection.Flushes));
    }

    private void Answer(Connection connection) =>
        _batch.Complete(new CallTicket(connection, 1, 0), Reply.Error(GrpcErrors.DeadlineExceeded));

    private sealed class Connection(Action? handler = null) : ICallOwner
    {
        public List<string> Flushes { get; } = [];

        public void Complete(int streamId, int generation, in Reply reply) => reply.Release();

        public void Flush() => Flushes.Add("woken");

        public void FlushHere()
        {
            Flushes.Add("here");
            handler?.Invoke();
        }
    }
}
