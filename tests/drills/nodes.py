"""What etcdctl --node finds on a machine of a drill for doctor: a pod of kubeadm with TLS, and else a unit."""
import json
import re
import shlex
import shutil
import time

MOUNTS = 'mount -t overlay -o "lowerdir=$0/etc:/etc" overlay /etc && mount --bind "$0/log" /var/log && exec "$@"'


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def enter(machine):
    """Returns the words that run a command with the member's settings and log, as they are now."""
    root = machine.stage.root / "nodes" / f"{machine}-{time.monotonic_ns()}"
    unit = root / "etc/systemd/system/etcd.service"
    (root / "log").mkdir(parents=True)
    lines, written = machine.log.read_text(errors="replace").splitlines(), machine.log.stat().st_mtime
    if machine.stage.scenario.layout == "init":
        # The drills have no users.
        write(unit, re.sub(r"(?m)^User=.*", "", (machine.stage.root / "etc" / machine.name / unit.name).read_text()))
    elif machine.scheme == "http":
        write(unit, f"[Service]\nExecStart={machine.start_script or shlex.join(machine.command())}\n")
    else:
        write(root / "etc/kubernetes/manifests/etcd.yaml", json.dumps({
            "apiVersion": "v1", "kind": "Pod", "metadata": {"name": "etcd", "namespace": "kube-system"},
            "spec": {"hostNetwork": True, "containers": [{"name": "etcd", "command": machine.command()}]}}))
        prefix = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(written + 1))
        write(root / f"log/pods/kube-system_etcd-{machine}_1/etcd/0.log",
              "".join(f"{prefix} stderr F {line}\n" for line in lines))
    record = {"__REALTIME_TIMESTAMP": str(int(written * 1e6)), "PRIORITY": "6"}
    write(root / "journal", "".join(json.dumps(record | {"MESSAGE": line}) + "\n" for line in lines))

    # An overlay hides the files that an incident has mounted.
    for name in "hosts", "resolv.conf":
        shutil.copy(f"/etc/{name}", root / "etc")
    return ["unshare", "--mount", "sh", "-c", MOUNTS, root, "env", f"MEMBER_LOG={root}/journal"]
