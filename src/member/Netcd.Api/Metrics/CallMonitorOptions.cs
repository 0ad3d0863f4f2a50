using Netcd.Base;

namespace Netcd.Api.Metrics;

/// <summary>The options of a <see cref="CallMonitor"/>.</summary>
public sealed record CallMonitorOptions
{
    /// <summary><c>--warning-unary-request-duration</c>: unary calls that take longer are logged.</summary>
    public TimeSpan SlowerThan { get; init; } = FlagDefaults.RequestWarning;

    /// <summary><c>--metrics=extensive</c>: whether to measure all calls.</summary>
    public bool MeasuresAll { get; init; }

    /// <summary><c>--enable-distributed-tracing</c>: whether to create spans.</summary>
    public bool Traces { get; init; }
}
