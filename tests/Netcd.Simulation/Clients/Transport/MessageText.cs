using System.Collections;
using Google.Protobuf;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>Messages as short lines for people.</summary>
internal static class MessageText
{
    private const int BytesMax = 10;

    public static string Of(IMessage? message, int itemsMax = 4) => message is null ? "nothing" : "{" + string.Join(
        ' ',
        message.Descriptor.Fields.InFieldNumberOrder()
            .Where(static field => field.Name is not ("cluster_id" or "member_id" or "token"))
            .Select(field => (field.Name, Text: Value(field.Accessor.GetValue(message), itemsMax)))
            .Where(static field => field.Text is not ("" or "0" or "False" or "[]" or "None"))
            .Select(static field => field.Text == "True" ? field.Name : $"{field.Name}={field.Text}")) + "}";

    private static string Value(object? value, int itemsMax) => value switch
    {
        IMessage message => Of(message, itemsMax),
        ByteString bytes => string.Concat(bytes.Take(BytesMax).Select(static one => one is > 32 and < 127 ? $"{(char)one}" : $"\\{one:x2}"))
            + (bytes.Length > BytesMax ? $"..({bytes.Length})" : ""),
        IList items => $"[{string.Join(' ', items.Cast<object>().Take(itemsMax).Select(item => Value(item, itemsMax)))}"
            + (items.Count > itemsMax ? $" ..({items.Count})]" : "]"),
        _ => $"{value}",
    };
}
