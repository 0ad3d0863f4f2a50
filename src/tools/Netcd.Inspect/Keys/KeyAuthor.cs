namespace Netcd.Inspect.Keys;

/// <summary>Who has made a change, by a line of an access log. A text is empty if the line lacks it.</summary>
/// <param name="Time">When the member applied it.</param>
/// <param name="User">The user, if authentication was on.</param>
/// <param name="Certificate">The name in the client's certificate.</param>
/// <param name="Address">The client's address.</param>
/// <param name="Method">The method, or <c>LeaseExpire</c>.</param>
/// <param name="Lease">The lease in hexadecimal digits.</param>
public sealed record KeyAuthor(
    DateTimeOffset Time, string User, string Certificate, string Address, string Method, string Lease);
