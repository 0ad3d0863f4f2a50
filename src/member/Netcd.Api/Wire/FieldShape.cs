namespace Netcd.Api.Wire;

/// <summary>A field of a <see cref="MessageShape"/>.</summary>
/// <param name="Number">The field number.</param>
/// <param name="GoName">The field's name in Go's generated struct, which error texts use.</param>
/// <param name="Kind">The expected wire format.</param>
/// <param name="Inner">The shape of a message field; null for other fields.</param>
internal sealed record FieldShape(int Number, string GoName, FieldKind Kind, MessageShape? Inner = null)
{
    public FieldRole Role { get; init; }
}
