namespace Netcd.Store.Tests;

public enum KeyShape
{
    Tiny,
    Kubernetes,
    Sequential,
    LongPrefix,
    Huge,
    Binary,
}
