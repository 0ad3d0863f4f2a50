using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Flags;
using Netcd.Setup.Nodes;

namespace Netcd.Ctl.Nodes;

/// <summary>The value of <c>--node</c>: true, false, or the file with the member's settings.</summary>
internal sealed class NodeValue : FlagValue
{
    private string _text = "false";

    public bool IsOn => File is not null || (GoBool.TryParse(_text, out var isOn) && isOn);

    /// <summary>Null if the value is true or false.</summary>
    public string? File => GoBool.TryParse(_text, out _) ? null : _text;

    /// <summary>The member that the command uses; null for none.</summary>
    public NodeMember? Member { get; set; }

    public override string TypeName => "string";

    public override string Text => _text;

    public override string ImpliedText => "true";

    public override bool TrySet(string text, out string error)
    {
        error = "it must be true, false or a file";
        _text = text.Length > 0 ? text : _text;
        return text.Length > 0;
    }
}
