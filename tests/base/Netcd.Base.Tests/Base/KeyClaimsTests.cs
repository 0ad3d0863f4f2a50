namespace Netcd.Base.Tests;

public sealed class KeyClaimsTests
{
    private readonly KeyClaims<string> _claims = new(remembersOwners: true);
    private readonly List<long> _deletions = [];

    [Fact]
    public async Task The_last_caller_that_gives_up_deletes_the_key_even_if_only_an_earlier_one_had_a_reason()
    {
        await _claims.EnterAsync("k", CancellationToken.None);
        await _claims.EnterAsync("k", CancellationToken.None);
        await _claims.GiveUpAsync("k", DeleteAsync);
        Assert.Empty(_deletions);
        await _claims.GiveUpAsync("k", null);
        Assert.Equal([0L], _deletions);
    }

    [Fact]
    public async Task A_deletion_spares_the_owned_key_until_it_is_released()
    {
        await _claims.EnterAsync("k", CancellationToken.None);
        _claims.Win("k", 7);
        foreach (var released in (long[])[6, 7])
        {
            _claims.Release("k", released);
            await _claims.EnterAsync("k", CancellationToken.None);
            await _claims.GiveUpAsync("k", DeleteAsync);
        }

        Assert.Equal([7L, 0], _deletions);
    }

    [Fact]
    public async Task A_caller_enters_only_after_a_deletion_has_ended()
    {
        var deletion = new TaskCompletionSource();
        await _claims.EnterAsync("k", CancellationToken.None);
        var leaving = _claims.GiveUpAsync("k", _ => deletion.Task);
        var entering = _claims.EnterAsync("k", CancellationToken.None);
        Assert.False(entering.IsCompleted);
        deletion.SetResult();
        await Task.WhenAll(leaving, entering);
    }

    [Theory]
    [InlineData(9, 5)]
    [InlineData(5, 9)]
    public async Task The_deletion_of_the_newest_key_is_carried_out(long first, long last)
    {
        await _claims.EnterAsync("k", CancellationToken.None);
        await _claims.EnterAsync("k", CancellationToken.None);
        await _claims.GiveUpAsync("k", _ => DeleteAsync(first), first);
        await _claims.GiveUpAsync("k", _ => DeleteAsync(last), last);
        Assert.Equal([9L], _deletions);
    }

    private Task DeleteAsync(long owned)
    {
        _deletions.Add(owned);
        return Task.CompletedTask;
    }
}
