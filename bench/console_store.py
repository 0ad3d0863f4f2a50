"""A store with the objects of a large Kubernetes cluster, for the console's benchmark."""
import sys
from collections.abc import Iterator
from itertools import islice

from bench.harness import Member, field

KEYS_PER_TRANSACTION, BYTES_PER_TRANSACTION = 2000, 1_000_000
NAMESPACES, REVISIONS = 1000, 5000
FLAT = "certificatesigningrequests"

# The folder, API version, kind, keys in a million, and bytes of annotations.
Resource = tuple[str, str, str, int, int]
CLUSTER_WIDE: list[Resource] = [
    (FLAT, "certificates.k8s.io/v1", "CertificateSigningRequest", 100_000, 100),
    ("clusterrolebindings", "rbac.authorization.k8s.io/v1", "ClusterRoleBinding", 300, 200),
    ("clusterroles", "rbac.authorization.k8s.io/v1", "ClusterRole", 200, 1000),
    ("csinodes", "storage.k8s.io/v1", "CSINode", 5000, 100),
    ("minions", "v1", "Node", 5000, 4000),
    ("persistentvolumes", "v1", "PersistentVolume", 15_000, 200),
    ("priorityclasses", "scheduling.k8s.io/v1", "PriorityClass", 10, 100),
    ("storageclasses", "storage.k8s.io/v1", "StorageClass", 10, 100),
]
NAMESPACED: list[Resource] = [
    ("configmaps", "v1", "ConfigMap", 80_000, 300),
    ("controllerrevisions", "apps/v1", "ControllerRevision", 10_000, 200),
    ("cronjobs", "batch/v1", "CronJob", 3000, 300),
    ("daemonsets", "apps/v1", "DaemonSet", 80, 2000),
    ("deployments", "apps/v1", "Deployment", 25_000, 400),
    ("endpointslices", "discovery.k8s.io/v1", "EndpointSlice", 20_000, 100),
    ("events", "v1", "Event", 330_000, 50),
    ("ingress", "networking.k8s.io/v1", "Ingress", 4000, 200),
    ("jobs", "batch/v1", "Job", 20_000, 200),
    ("leases", "coordination.k8s.io/v1", "Lease", 6000, 20),
    ("limitranges", "v1", "LimitRange", 400, 50),
    ("networkpolicies", "networking.k8s.io/v1", "NetworkPolicy", 2000, 100),
    ("persistentvolumeclaims", "v1", "PersistentVolumeClaim", 15_000, 100),
    ("pods", "v1", "Pod", 150_000, 600),
    ("replicasets", "apps/v1", "ReplicaSet", 90_000, 200),
    ("resourcequotas", "v1", "ResourceQuota", 1000, 100),
    ("rolebindings", "rbac.authorization.k8s.io/v1", "RoleBinding", 5000, 100),
    ("roles", "rbac.authorization.k8s.io/v1", "Role", 3000, 100),
    ("secrets", "v1", "Secret", 55_000, 300),
    ("serviceaccounts", "v1", "ServiceAccount", 12_000, 20),
    ("services/endpoints", "v1", "Endpoints", 20_000, 100),
    ("services/specs", "v1", "Service", 20_000, 100),
    ("statefulsets", "apps/v1", "StatefulSet", 2000, 400),
]


def stored(resource: Resource, namespace: str, name: str) -> tuple[str, bytes]:
    """Returns the key and the value of an object that has only metadata."""
    folder, version, kind, _, padding = resource
    uid = f"{namespace:-<12}{name:-<24}".encode()
    metadata = (field(1, name.encode()) + field(3, namespace.encode()) + field(5, uid)
                + field(12, field(1, b"note") + field(2, b"v" * padding)))
    value = b"k8s\0" + field(1, field(1, version.encode()) + field(2, kind.encode())) + field(2, field(1, metadata))
    return "/".join(part for part in ("/registry", folder, namespace, name) if part), value


def objects(resource: Resource, keys: int) -> Iterator[tuple[str, bytes]]:
    """Returns a resource's share of the keys. The names have the same length, and no order."""
    for number in range(resource[3] * keys // 1_000_000):
        namespace = "" if resource in CLUSTER_WIDE else f"team-{number % NAMESPACES}"
        yield stored(resource, namespace, f"{resource[2][:7].lower()}-{number * 2654435761 % 2**32:08x}")


def everything(keys: int) -> Iterator[tuple[str, bytes]]:
    for number in range(NAMESPACES):
        yield stored(("namespaces", "v1", "Namespace", 0, 20), "", f"team-{number}")
    for resource in CLUSTER_WIDE + NAMESPACED:
        yield from objects(resource, keys)


def fill(member: Member, keys: int) -> int:
    """Writes the keys and their history, and returns the oldest revision."""
    print(f"writing {keys:,} keys", file=sys.stderr)
    batch: list[tuple[str, bytes]] = []
    size = 0
    for key, value in everything(keys):
        if len(batch) == KEYS_PER_TRANSACTION or size > BYTES_PER_TRANSACTION:
            member.put_all(batch)
            batch, size = [], 0
        batch.append((key, value))
        size += len(key) + len(value)
    member.put_all(batch)
    oldest = member.put_all([("compact_rev_key", b"0")])
    member.ask("kv/compaction", revision=oldest, physical=True)
    for pair in islice(objects(next(one for one in NAMESPACED if one[0] == "pods"), keys), REVISIONS):
        member.put_all([pair])
    return oldest
