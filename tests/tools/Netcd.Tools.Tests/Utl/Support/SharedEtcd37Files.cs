namespace Netcd.Utl.Tests.Support;

[CollectionDefinition(nameof(Etcd37Files))]
public sealed class SharedEtcd37Files : ICollectionFixture<Etcd37Files>;
