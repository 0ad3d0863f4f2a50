using System.Text;
using Netcd.Base;
using Netcd.State.Machine.Auth;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Auth;

public sealed class SimpleTokensTests
{
    private const int TokensMax = 1000;
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private readonly ManualTime _time = new();
    private readonly SimpleTokens _tokens;
    private ulong _index;

    public SimpleTokensTests() => _tokens = new SimpleTokens(Lifetime, _time, TokensMax);

    [Fact]
    public void A_user_who_logs_in_without_end_keeps_the_limit_and_ends_no_token_of_another()
    {
        var others = LogIn("quiet"u8, 100);
        var latest = LogIn("greedy"u8, 20 * TokensMax)[^1];

        Assert.Equal(TokensMax, _tokens.Count);
        Assert.All(others, token => Assert.True(IsValid(token)));
        Assert.True(IsValid(latest));
    }

    [Fact]
    public void A_token_in_use_outlives_the_unused_ones_of_its_user()
    {
        var used = LogIn("root"u8, 1)[0];
        var unused = LogIn("root"u8, 1)[0];
        for (var round = 0; round < 200; round++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.True(IsValid(used));
            LogIn("root"u8, TokensMax / 10);
        }

        Assert.False(IsValid(unused));
    }

    [Fact]
    public void Logins_remove_expired_tokens_a_few_at_a_time()
    {
        var old = LogIn("user"u8, TokensMax);
        _time.Advance(Lifetime + TimeSpan.FromSeconds(1));
        Assert.DoesNotContain(old, IsValid);

        LogIn("user"u8, 1);
        Assert.InRange(_tokens.Count, TokensMax - 256, TokensMax);
        var fresh = LogIn("user"u8, 50);
        Assert.InRange(_tokens.Count, 51, 100);
        Assert.All(fresh, token => Assert.True(IsValid(token)));
    }

    [Fact]
    public void Revoking_ends_the_earlier_tokens_of_one_user_every_time()
    {
        var other = LogIn("other"u8, 1)[0];
        for (var round = 0; round < 3; round++)
        {
            // The revoked tokens of the last round are removed meanwhile, which must not detach the new ones.
            var own = LogIn("user"u8, 300);
            Assert.All(own, token => Assert.True(IsValid(token)));
            _tokens.RemoveUser("user"u8);
            Assert.DoesNotContain(own, IsValid);
        }

        Assert.True(IsValid(other));
    }

    [Theory]
    [InlineData("sixteenLettersAb")]
    [InlineData("short")]
    [InlineData("more.than.sixteen.characters")]
    public void Only_the_very_text_of_a_token_is_valid(string prefix)
    {
        var issued = _tokens.Assign("user"u8, Encoding.ASCII.GetBytes(prefix), new LogIndex(8));
        Assert.Equal($"{prefix}.7", Encoding.ASCII.GetString(issued));
        Assert.True(_tokens.TryUse(issued, out var user));
        Assert.Equal("user"u8.ToArray(), user);
        string[] others =
        [
            $"{prefix}.07", $"{prefix}.+7", $"{prefix}.7\0", $"{prefix}.7 ", $"{prefix}.8", $"{prefix}.", $"{prefix}7",
            $"{prefix}\0.7", $"{prefix[..^1]}X.7", $"X{prefix[1..]}.7", $"{prefix[..^1]}.7", ".7", "7", "",
        ];
        Assert.DoesNotContain(others, other => IsValid(Encoding.ASCII.GetBytes(other)));
    }

    private bool IsValid(byte[] token) => _tokens.TryUse(token, out _);

    private byte[][] LogIn(ReadOnlySpan<byte> user, int count)
    {
        var tokens = new byte[count][];
        for (var i = 0; i < count; i++)
        {
            tokens[i] = _tokens.Assign(user, "sixteenLettersAb"u8, new LogIndex(++_index));
        }

        return tokens;
    }
}
