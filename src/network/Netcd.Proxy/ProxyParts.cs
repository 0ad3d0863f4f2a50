using Netcd.Proxy.Discovery;

namespace Netcd.Proxy;

/// <summary>Services that the proxies need from the program that runs them.</summary>
/// <param name="Records">Looks up DNS SRV records.</param>
/// <param name="NotifyReady">Notifies the init system that the proxy is ready. Returns an error, or null.</param>
public sealed record ProxyParts(ISrvRecords Records, Func<string?> NotifyReady);
