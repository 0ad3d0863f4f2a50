using Netcd.TestKit;

namespace Netcd.Utl.Tests.Support;

/// <summary>The parts of the fixture of etcd 3.7.1 that tests share. Each directory belongs to one test.</summary>
public sealed class Etcd37Files() : Etcd37Folders(
    "outputs/", "flags/", "snapshot/", "crash/expected", "crash/data/member/snap/", "crash/data/member/wal/00",
    "upgraded/expected", "upgraded/a/");
