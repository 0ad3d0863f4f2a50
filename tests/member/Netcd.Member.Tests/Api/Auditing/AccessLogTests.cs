using System.Text;
using System.Text.Json.Nodes;
using Netcd.Api.Auditing;
using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Auditing;

public sealed class AccessLogTests : IAccessLogOutput
{
    private readonly ManualTime _time = new();
    private readonly StringBuilder _written = new();

    [Theory]
    [InlineData("/plain key",           "\"key\":\"/plain key\"")]
    [InlineData("a\nb\r\t\0",           "\"key\":\"a\\nb\\u000d\\u0009\\u0000\"")]
    [InlineData("\",\"user\":\"root\\", "\"key\":\"\\\",\\\"user\\\":\\\"root\\\\\"")]
    [InlineData("\u001b[2J\u007f\u009b", "\"key\":\"\\u001b[2J\\u007f\\u009b\"")]
    [InlineData("\u0085\u2028\u202e",   "\"key\":\"\\u0085\\u2028\\u202e\"")]
    [InlineData("größe/鍵🔑\U000E0041",  "\"key\":\"größe/鍵🔑\\udb40\\udc41\"")]
    public void A_text_is_escaped(string key, string field) =>
        Assert.Equal("," + field, Encoding.UTF8.GetString(new AccessLines().Text("key"u8, Encoding.UTF8.GetBytes(key)).Written));

    [Fact]
    public void Any_bytes_make_one_line_without_control_characters_from_which_they_can_be_read()
    {
        var random = new Random(64);
        byte[][] parts = [[0x0A], [0x22], [0x5C], [0x1B], [0xFF], [0xC3], "é"u8.ToArray(), "\u2029"u8.ToArray(), "🔑"u8.ToArray(), [0x61]];
        for (var round = 0; round < 3000; round++)
        {
            var isText = random.Next(2) == 0;
            var key = Enumerable.Range(0, 1 + random.Next(1 << random.Next(13))).Select(_ => parts[random.Next(parts.Length)]).Where(part => !isText || part is not [>= 0x80])
                .SelectMany(part => part).ToArray();
            var lines = new AccessLines();
            lines.Begin(DateTime.UnixEpoch, default, "Put"u8).Text("key"u8, key).End();

            var text = new UTF8Encoding(false, throwOnInvalidBytes: true).GetString(lines.Written);
            Assert.Equal(text[..^1] + "\n", VisibleText.Of(text[..^1]) + text[^1]);
            var line = JsonNode.Parse(text)!;
            Assert.Equal(key.Take(4096), (string?)line["key"] is { } plain ? Encoding.UTF8.GetBytes(plain) : Convert.FromBase64String((string)line["keyBase64"]!));
            Assert.Equal(key.Length > 4096 ? key.Length : null, (int?)line["keyBytes"]);
        }
    }

    [Fact]
    public void Each_line_has_its_exact_time_also_if_the_clock_goes_back()
    {
        var (random, lines) = (new Random(64), new AccessLines());
        var newYear = new DateTime(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        long[] edges = [-1, 0, 9999, 10_000, 9999, 0, -1, -10_000, -10_001];
        foreach (var ticks in edges.Concat(Enumerable.Range(0, 3000).Select(_ => random.NextInt64(1L << random.Next(40)) - 5000)))
        {
            lines.Clear();
            lines.Begin(newYear.AddTicks(ticks), default, "Put"u8).End();
            Assert.Equal($"{{\"time\":\"{newYear.AddTicks(ticks):O}\",\"method\":\"Put\"}}\n", Encoding.UTF8.GetString(lines.Written));
        }
    }

    [Fact]
    public void Requests_that_overtake_each_other_keep_their_authors()
    {
        const ulong OtherMember = 1UL << 48;
        var (random, authors, model) = (new Random(64), new PendingAuthors(_time), new Dictionary<ulong, Author>());
        Assert.False(authors.TryTake(0, out _));
        for (var id = 10_000UL; id < 30_000; id++)
        {
            authors.Add(id, model[id] = new Author([1], null));
            var taken = id - (ulong)random.Next(1 << random.Next(14));
            Assert.False(authors.TryTake(taken | OtherMember, out _));
            Assert.Equal(model.Remove(taken, out var expected), authors.TryTake(taken, out var author));
            Assert.Same(expected.User, author.User);
        }
    }

    [Theory]
    [InlineData(0,                                         true)]
    [InlineData(PendingAuthors.GenerationMax,              true)]
    [InlineData((PendingAuthors.GenerationMax * 2) + 2048, false)]
    public void A_request_that_is_applied_after_its_timeout_has_its_author_unless_very_many_were_lost_since(int lost, bool isLogged)
    {
        var log = new AccessLog(this, _time);
        log.Proposing(1, new Author("ada"u8.ToArray(), null));
        _time.Advance(TimeSpan.FromMinutes(2));
        for (var id = 0ul; id < (ulong)lost; id++)
        {
            log.Proposing(id + 2, default);
        }

        var data = InternalRequestEncoder.Encode(InternalRequestKind.Compaction, [0x08, 0x05], 1, [], 0);
        var request = new AppliedRequest
        {
            Id = 1, Kind = InternalRequestKind.Compaction, Data = data, IsCarriedOut = true, Revision = 9, Keys = new WrittenKeys(),
        };
        log.Applied(request);
        log.Applied(request);
        Assert.Equal(
            isLogged ? "{\"time\":\"1970-01-01T00:02:00.0000000Z\",\"user\":\"ada\",\"method\":\"Compact\",\"compactRevision\":5}\n" : "", _written.ToString());
    }

    [Fact]
    public void An_expiry_is_logged_however_late_it_is_applied_and_its_lines_are_limited()
    {
        var (log, keys) = (new AccessLog(this, _time), new WrittenKeys());
        log.ProposingOwn(1);
        _time.Advance(TimeSpan.FromHours(1));
        for (var i = 0; i < 1000; i++)
        {
            keys.AddRevoked(Enumerable.Repeat((byte)1, 5000).ToArray(), new LeaseId(5));
        }

        var data = InternalRequestEncoder.Encode(InternalRequestKind.LeaseRevoke, [0x08, 0x05], 1, [], 0);
        log.Applied(new AppliedRequest { Id = 1, Kind = InternalRequestKind.LeaseRevoke, Data = data, IsCarriedOut = true, Revision = 9, Keys = keys });
        Assert.InRange(_written.Length, 1, 400_000);
        Assert.EndsWith(
            "\"method\":\"LeaseExpire\",\"lease\":\"0000000000000005\",\"change\":\"delete\",\"moreKeys\":936,\"revision\":9}\n", _written.ToString(), StringComparison.Ordinal);
    }

    /// <summary>The generated parsers refuse nesting that etcd accepts, and an exception would end the member.</summary>
    [Fact]
    public void A_permission_with_deeply_nested_unknown_fields_is_logged()
    {
        byte[] permission = [0x12, 0x01, (byte)'k', .. Enumerable.Repeat((byte)0x7B, 200), .. Enumerable.Repeat((byte)0x7C, 200)];
        byte[] grant = [0x0A, 0x01, (byte)'r', 0x12, (byte)(permission.Length | 0x80), (byte)(permission.Length >> 7), .. permission];
        var log = new AccessLog(this, _time);
        log.Proposing(1, default);
        var data = InternalRequestEncoder.Encode(InternalRequestKind.AuthRoleGrantPermission, grant, 1, [], 0);
        log.Applied(new AppliedRequest
        {
            Id = 1, Kind = InternalRequestKind.AuthRoleGrantPermission, Data = data, IsCarriedOut = true, Revision = 9, Keys = new WrittenKeys(),
        });
        Assert.EndsWith("\"name\":\"r\",\"permission\":\"read\",\"key\":\"k\"}\n", _written.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_flood_of_denied_calls_is_counted_and_displaces_no_change()
    {
        var log = new AccessLog(this, _time);
        var denied = ErrorTable.For(Refusal.PermissionDenied);
        for (var i = 0; i < 20_000; i++)
        {
            log.Deny(default, InternalRequestKind.Put, [0x0A, 0x01, (byte)'k', 0x12, 0x01, (byte)'v'], denied);
        }

        var lines = _written.ToString().Count(one => one == '\n');
        Assert.InRange(_written.Length, DeniedLines.BurstBytes, DeniedLines.BurstBytes + 200);
        _written.Clear();
        log.Record(default, "Snapshot");
        _time.Advance(TimeSpan.FromSeconds(1));
        log.Deny(default, "Defragment", denied);
        log.Deny(default, "Defragment", ErrorTable.For(Refusal.NoLeader));
        log.Deny(default, InternalRequestKind.AuthUserList, [], denied);
        Assert.Equal(
            $$"""
            {"time":"1970-01-01T00:00:00.0000000Z","method":"Snapshot"}
            {"time":"1970-01-01T00:00:01.0000000Z","method":"Denied","call":"Defragment","reason":"etcdserver: permission denied","skipped":{{20_000 - lines}}}

            """,
            _written.ToString());
    }

    void IAccessLogOutput.Append(ReadOnlySpan<byte> lines, int count) => _written.Append(Encoding.UTF8.GetString(lines));
}
