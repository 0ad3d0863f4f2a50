using Aspire.Hosting.ApplicationModel;

namespace Netcd.Aspire.Hosting;

/// <summary>A part of an expression, for which its readers wait.</summary>
internal sealed class LateValue(string expression, Task<string?> value) : IValueProvider, IManifestExpressionProvider
{
    public string ValueExpression => expression;

    public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
        new(value.WaitAsync(cancellationToken));
}
