namespace Netcd.TestKit;

/// <summary>Marks a class whose tests take long. It starts before the others, so that it does not run alone at the end.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class StartsEarlyAttribute : Attribute;
