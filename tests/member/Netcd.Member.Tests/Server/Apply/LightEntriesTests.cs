using Netcd.Base;
using Netcd.Base.Records;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Apply;

public sealed class LightEntriesTests
{
    private static readonly byte[] Put = Messages.Put("a", "1");
    private static readonly byte[] OneKey = Messages.Of((1, "a"));
    private static readonly byte[] ManyKeys = Messages.Of((1, "a"), (2, "z"));
    private static readonly byte[] Guard = Messages.CompareMod("a", 0, 5);

    public static TheoryData<string, bool, InternalRequestKind, byte[]> Requests() => new()
    {
        { "put",                true,  InternalRequestKind.Put,         Put },
        { "long put",           false, InternalRequestKind.Put,         Messages.Put("a", new string('v', 70_000)) },
        { "put with prev_kv",   false, InternalRequestKind.Put,         Messages.Put("a", "1", previous: true) },
        { "put keeps value",    false, InternalRequestKind.Put,         Messages.Of((1, "a"), (5, 1)) },
        { "then keeps value",   false, InternalRequestKind.Txn,         Txn(Guard, (2, Messages.Of((1, "a"), (5, 1))), (1, OneKey)) },
        { "delete, prev_kv",    false, InternalRequestKind.DeleteRange, Messages.Of((1, "a"), (3, 1)) },
        { "delete one",         true,  InternalRequestKind.DeleteRange, OneKey },
        { "delete many",        false, InternalRequestKind.DeleteRange, ManyKeys },
        { "grant",              true,  InternalRequestKind.LeaseGrant,  Messages.LeaseGrant(1, 60) },
        { "revoke",             false, InternalRequestKind.LeaseRevoke, Messages.Of((1, 1)) },
        { "compact",            false, InternalRequestKind.Compaction,  Messages.Compact(2) },
        { "guarded update",     true,  InternalRequestKind.Txn,         Txn(Guard, (2, Put), (1, OneKey)) },
        { "guarded delete",     true,  InternalRequestKind.Txn,         Txn(Guard, (3, OneKey), (1, OneKey)) },
        { "else reads many",    false, InternalRequestKind.Txn,         Txn(Guard, (2, Put), (1, ManyKeys)) },
        { "then deletes many",  false, InternalRequestKind.Txn,         Txn(Guard, (3, ManyKeys), (1, OneKey)) },
        { "compares many",      false, InternalRequestKind.Txn,         Txn(Messages.Of((3, "a"), (64, "z")), (2, Put), (1, OneKey)) },
        { "nested",             false, InternalRequestKind.Txn,         Txn(Guard, (4, []), (1, OneKey)) },
        { "nine operations",    false, InternalRequestKind.Txn,         Messages.Of([.. Enumerable.Repeat((2, (object)Messages.Operation(2, Put)), 9)]) },
        { "damaged",            false, InternalRequestKind.Txn,         [0x12, 0x7f] },
    };

    [Theory]
    [MemberData(nameof(Requests))]
    public void Only_short_requests_for_named_keys_are_light(string name, bool isLight, InternalRequestKind kind, byte[] request) =>
        Assert.True(isLight == LightEntries.Are([EntryOf(kind, request)], checksLeases: false), name);

    [Fact]
    public void A_batch_is_light_only_if_it_is_short_and_all_its_entries_are()
    {
        var put = EntryOf(InternalRequestKind.Put, Put);

        Assert.True(LightEntries.Are([.. Enumerable.Repeat(put, 8)], checksLeases: false));
        Assert.False(LightEntries.Are([.. Enumerable.Repeat(put, 9)], checksLeases: false));
        Assert.False(LightEntries.Are([put, put with { Type = EntryType.ConfChange }], checksLeases: false));
        Assert.False(LightEntries.Are([put, put with { Data = default }], checksLeases: false));
    }

    [Fact]
    public void A_put_with_a_lease_is_not_light_while_the_leases_keys_are_checked()
    {
        var leased = Messages.Of((1, "a"), (3, 7));

        Assert.True(LightEntries.Are([EntryOf(InternalRequestKind.Put, leased)], checksLeases: false));
        Assert.True(LightEntries.Are([EntryOf(InternalRequestKind.Put, Put)], checksLeases: true));
        Assert.False(LightEntries.Are([EntryOf(InternalRequestKind.Put, leased)], checksLeases: true));
        Assert.False(LightEntries.Are([EntryOf(InternalRequestKind.Txn, Txn(Guard, (1, OneKey), (2, leased)))], checksLeases: true));
    }

    private static byte[] Txn(byte[] compare, (int Kind, byte[] Request) then, (int Kind, byte[] Request) otherwise) =>
        Messages.Of(
            (1, compare), (2, Messages.Operation(then.Kind, then.Request)),
            (3, Messages.Operation(otherwise.Kind, otherwise.Request)));

    private static Entry EntryOf(InternalRequestKind kind, byte[] request) => default(Entry) with
    {
        Index = new LogIndex(2), Type = EntryType.Normal, Data = InternalRequestEncoder.Encode(kind, request, 7, [], 0),
    };
}
