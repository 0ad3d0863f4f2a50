namespace Netcd.Http2;

/// <summary>How much the early reset of an unanswered stream counts towards the guard against floods.</summary>
public enum ResetCost
{
    /// <summary>The handler knows that the work which such streams leave behind is within its limit.</summary>
    None = 0,

    /// <summary>The stream has started work, which may go on until it times out.</summary>
    Request = 1,

    /// <summary>The stream had no use, or too much work is left behind already.</summary>
    Full = 10,
}
