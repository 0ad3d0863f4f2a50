namespace Netcd.Grpc;

/// <summary>The result of <see cref="IUnaryHandler.Invoke"/>.</summary>
public enum CallStep
{
    /// <summary>The handler has written the response or an error to the <see cref="ReplyWriter"/>.</summary>
    Done,

    /// <summary>
    /// The handler will pass the response to <see cref="CallTicket.Complete"/> later, from any thread.
    /// </summary>
    Pending,
}
