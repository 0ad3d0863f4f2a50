namespace Netcd.Store.Watch;

internal enum WatchCommandKind
{
    Open,
    Create,
    Refuse,
    Cancel,
    RequestProgress,
    Writable,
    Close,
}
