namespace Netcd.Store.Storage;

/// <summary>
/// The right to change the backend, from <see cref="Backend.EnterWrite"/> until it is disposed. No buffer is frozen
/// during a section. Sections may be nested on one thread. The thread that applies log entries keeps one section around
/// each entry (or a batch of them), so that an entry's effects and its index are committed together.
/// </summary>
public readonly struct WriteSection : IDisposable
{
    private readonly Backend? _backend;

    internal WriteSection(Backend backend) => _backend = backend;

    public void Dispose() => _backend?.LeaveWrite();
}
