"""Makes the machine's two disks: Debian with a container runtime, and the programs and images of one run."""
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PACKAGES = ("systemd-sysv udev dbus kmod linux-image-cloud-amd64 containerd iproute2 iptables procps busybox-static "
            "python3 e2fsprogs")
REPOSITORY = "localhost/kubernetes"


def run(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def make_system(folder):
    """Leaves system.img, vmlinuz, initrd.img and busybox in the folder, unless they are there."""
    if (folder / "system.img").exists():
        return
    folder.mkdir(parents=True, exist_ok=True)
    own = Path("/etc/apt/sources.list.d/debian.sources")
    mirror = os.environ.get("NETCD_DEBIAN_MIRROR") or (own.exists() and "bookworm" in own.read_text() and own)
    with tempfile.TemporaryDirectory(dir=folder) as work:
        tree = Path(work, "tree")
        run("mmdebstrap", "--quiet", "--variant=apt", f"--include={PACKAGES}", "--dpkgopt=force-unsafe-io",
            "bookworm", tree, *([mirror] if mirror else []))
        for name in ("vmlinuz", "initrd.img"):
            shutil.copy(max(tree.glob(f"boot/{name}-*")), folder / name)
        shutil.copy(tree / "bin/busybox", folder)
        (tree / "etc/hostname").write_text("cp1\n")
        (tree / "etc/hosts").write_text("127.0.0.1 localhost\n192.0.2.1 cp1\n")
        (tree / "etc/resolv.conf").write_text("")
        (tree / "etc/fstab").write_text("/dev/vdb /mnt ext4 ro 0 0\n")
        (tree / "etc/systemd/system/agent.service").write_text(
            "[Service]\nExecStart=python3 /mnt/guest/agent.py\nRestart=always\nRestartSec=1\nKillMode=process\n")
        (tree / "etc/systemd/system/multi-user.target.wants/agent.service").symlink_to("../agent.service")
        run("mke2fs", "-q", "-t", "ext4", "-d", tree, Path(work, "system.img"), "6G")
        Path(work, "system.img").rename(folder / "system.img")


def libraries_of(program):
    listed = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout
    # A program may need the loader although it needs no library.
    return {path: path for path in [*re.findall(r"(/\S+) \(", listed), "/lib64/ld-linux-x86-64.so.2"]}


def write_image(path, name, programs, entrypoint=None):
    """An archive as of docker save, with programs and the libraries that they need."""
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w", dereference=True) as tar:
        files = {f"/usr/local/bin/{program.name}": program for program in programs} | libraries_of(programs[0])
        for inside, outside in files.items():
            tar.add(outside, inside.lstrip("/"))
    configuration = {
        "architecture": "amd64", "os": "linux", "config": {"Env": ["PATH=/usr/local/bin"], "Entrypoint": entrypoint},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer.getvalue()).hexdigest()}"]},
    }
    manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]
    with tarfile.open(path, "w") as tar:
        for member, data in (("layer.tar", layer.getvalue()), ("config.json", json.dumps(configuration).encode()),
                             ("manifest.json", json.dumps(manifest).encode())):
            entry = tarfile.TarInfo(member)
            entry.size = len(data)
            tar.addfile(entry, io.BytesIO(data))


def make_programs(path, system, programs, go, kubernetes):
    """Returns the version of Kubernetes, and the images of Go etcd and of netcd."""
    version = run(kubernetes / "kubeadm", "version", "--output=short").strip()
    go_image = f"{REPOSITORY}/etcd:{run(go / 'etcd', '--version').split()[2]}-0"
    with tempfile.TemporaryDirectory() as work:
        tree, built = Path(work, "tree"), Path(work, "built")
        for folder in (tree / "images", tree / "bin", built):
            folder.mkdir(parents=True)
        shutil.copytree(HERE / "guest", tree / "guest")
        for program in (kubernetes / "kubelet", kubernetes / "kubeadm", kubernetes / "kubectl", programs / "etcdctl",
                        programs / "etcdutl"):
            shutil.copy(program, tree / "bin")
        write_image(tree / "images/api.tar", f"{REPOSITORY}/kube-apiserver:{version}", [kubernetes / "kube-apiserver"])
        write_image(tree / "images/go.tar", go_image, [go / "etcd", go / "etcdctl"])
        write_image(tree / "images/pause.tar", f"{REPOSITORY}/pause:1", [system / "busybox"],
                    ["busybox", "sleep", "infinity"])
        run(ROOT / "packaging/images/build", programs, built, "1.0.0",
            env=os.environ | {"SOURCE_DATE_EPOCH": "1700000000", "NETCD_GZIP_LEVEL": "1"})
        tag = run(ROOT / "packaging/images/kubeadm-tag", "1.0.0").strip()
        shutil.copy(built / "netcd-kubeadm-1.0.0-amd64.tar", tree / "images/netcd.tar")
        run("mke2fs", "-q", "-F", "-t", "ext4", "-d", tree, path, "1G")
    return version, go_image, f"localhost/netcd/etcd:{tag}"
