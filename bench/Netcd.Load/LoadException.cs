namespace Netcd.Load;

/// <summary>The load cannot be generated: options are invalid, or a server fails or answers wrongly.</summary>
internal class LoadException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    public static void ThrowUnless(bool condition, string message)
    {
        if (!condition)
        {
            throw new LoadException(message);
        }
    }
}
