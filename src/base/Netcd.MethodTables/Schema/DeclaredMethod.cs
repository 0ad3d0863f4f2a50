namespace Netcd.MethodTables.Schema;

/// <summary>A method of a service.</summary>
/// <param name="Service">The service's name with its package.</param>
/// <param name="Name">The name in the .proto file.</param>
/// <param name="Request">The type of requests, as the file spells it.</param>
/// <param name="Response">The type of responses, as the file spells it.</param>
/// <param name="Marks">The words in the comments at the end of its line and of its service's line.</param>
internal sealed record DeclaredMethod(string Service, string Name, string Request, string Response, string[] Marks)
{
    public const string Proxied = "proxied";
    public const string Repeatable = "repeatable";
    public const string Endless = "endless";

    public bool StreamsRequests { get; init; }

    public bool StreamsResponses { get; init; }

    public string Path => $"/{Service}/{Name}";

    /// <summary>The member of the enum Rpc. Names such as Watch and Range need their service to be clear.</summary>
    public string Identifier =>
        (Service.Split('.')[^1] is ("KV" or "Health") and var prefix ? prefix + Name : Name).Replace("KV", "Kv");

    public IEnumerable<string> GatewayPaths => Marks.Where(mark => mark.StartsWith('/'));
}
