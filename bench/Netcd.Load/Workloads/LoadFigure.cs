namespace Netcd.Load.Workloads;

/// <summary>A result that only some workloads have. Its name ends with its unit.</summary>
internal sealed record LoadFigure(string Name, double Value);
