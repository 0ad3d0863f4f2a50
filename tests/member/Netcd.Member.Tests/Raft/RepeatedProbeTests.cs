using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests;

/// <summary>A follower answers heartbeats during a long sync, while its acknowledgement waits for the disk.</summary>
public sealed class RepeatedProbeTests
{
    [Fact]
    public void A_leader_repeats_a_probe_once_in_a_tick_and_without_its_entries()
    {
        var lone = LoneNode.Leader(logTerms: [1, 1]);
        lone.Node.Propose(new byte[1000]);
        lone.Drain();

        for (var tick = 0; tick < 3; tick++)
        {
            List<Message> sent = [];
            for (var read = 0; read < 20; read++)
            {
                lone.Step(2, MessageType.HeartbeatResp);
                lone.Node.Propose(new byte[1]);
                sent.AddRange(lone.Drain());
            }

            var probe = Assert.Single(sent);
            Assert.Equal((MessageType.App, 2UL, 0), (probe.Type, probe.Index.Value, probe.Entries.Length));
            lone.Tick(1);
            lone.Drain();
        }
    }

    [Fact]
    public void A_probe_that_was_lost_is_sent_again_after_the_answer_to_its_repeat()
    {
        var lone = LoneNode.Leader(logTerms: [1, 1]);
        lone.Step(2, MessageType.HeartbeatResp);
        var repeat = Assert.Single(lone.Drain());

        lone.Step(2, MessageType.AppResp, new Message { Type = MessageType.AppResp, Index = repeat.Index });

        Assert.Equal([3UL], lone.Drain().SelectMany(sent => sent.Entries.ToArray()).Select(entry => entry.Index.Value));
    }

    [Fact]
    public void A_repeat_at_the_start_of_the_log_has_the_first_entry()
    {
        var lone = LoneNode.Leader();
        lone.Node.Propose(new byte[1000]);
        lone.Drain();

        lone.Step(2, MessageType.HeartbeatResp);

        Assert.Equal([1UL], Assert.Single(lone.Drain()).Entries.ToArray().Select(entry => entry.Index.Value));
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(7UL)]
    public void After_a_repeat_by_etcd_a_follower_answers_heartbeats_only_after_its_sync(ulong previous)
    {
        // The follower accepts the probe after entry 0, and rejects the other.
        var lone = new LoneNode();
        var probe = new Message
        {
            Type = MessageType.App,
            Term = new Term(2),
            Index = new LogIndex(previous),
            LogTerm = new Term(Math.Min(previous, 1)),
            Entries = new[] { new Entry(new Term(2), new LogIndex(previous + 1), EntryType.Normal, default) },
        };

        Ready Heartbeat()
        {
            lone.Step(2, MessageType.Heartbeat);
            return lone.Node.TakeReady();
        }

        lone.Step(2, MessageType.App, probe);
        var first = Heartbeat();
        lone.Step(2, MessageType.App, probe);
        var second = Heartbeat();
        lone.Complete(first.Append!);
        var third = Heartbeat();

        Assert.Equal(MessageType.HeartbeatResp, Assert.Single(first.Messages).Type);
        Assert.Empty(second.Messages);
        Assert.Contains(second.Append!.PeerMessages, message => message.Type == MessageType.HeartbeatResp);
        Assert.Equal(MessageType.HeartbeatResp, Assert.Single(third.Messages).Type);
    }
}
