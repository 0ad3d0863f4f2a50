namespace Netcd.Client;

/// <summary>Which changes of other clients make an <see cref="Stm"/> transaction run again.</summary>
/// <example><code>new StmOptions { Isolation = StmIsolation.Serializable }</code></example>
public enum StmIsolation
{
    /// <summary>
    /// All reads return values of one revision. At the commit, no key that was read or written has changed since.
    /// </summary>
    SerializableSnapshot,

    /// <summary>
    /// All reads return values of one revision. At the commit, no key that was read has changed since.
    /// </summary>
    Serializable,

    /// <summary>
    /// Reading a key again returns the same value. At the commit, no key that was read has changed since.
    /// </summary>
    RepeatableReads,

    /// <summary>Reads return committed values. The commit does not check for changes.</summary>
    ReadCommitted,
}
