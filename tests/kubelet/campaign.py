"""What an operator does on the machine. After each step, no acknowledged write may be missing."""
import json
import random
import re
import time

from machine import FaultError

MANIFEST = "/etc/kubernetes/manifests/etcd.yaml"
KUBELET_CONFIGURATION = "/etc/kubernetes/kubelet.conf"
# On an emulated machine, the first TLS handshake of a program can take longer than the default timeouts.
PATIENT = "etcdctl --command-timeout=60s --dial-timeout=30s"
CTL = f"{PATIENT} --node"
EXEC = "kubectl -n kube-system exec etcd-cp1 --"
TO_COPY = re.compile(r"(?m)^  +(?:\$ )?((?:tail|etcdctl|etcdutl|--name)\b.*)")


def expect(pattern, text):
    if not re.search(pattern, text):
        raise FaultError(f"expected {pattern} in: {text[-3000:]}")
    return text


class Campaign:
    def __init__(self, machine, go_image, netcd_image, kills):
        self.machine, self.run, self.kills = machine, machine.run, kills
        self.go_image, self.netcd_image = go_image, netcd_image

    def steps(self):
        return [self.prepare, self.move_to_netcd, self.use_the_pod, *[self.kill_the_machine] * self.kills,
                self.follow_doctor, self.stop_after_a_crash, self.restore, self.erase, self.go_back,
                self.kill_the_machine]

    def start_writers(self):
        self.run(f"systemd-run --unit=writers python3 /mnt/guest/writers.py w{time.time_ns()}")

    def await_program(self, is_netcd):
        self.machine.until(
            "python3 -c \"import urllib.request as web; page = web.urlopen('http://127.0.0.1:2381/metrics').read(); "
            f"exit((b'netcd_' in page) != {is_netcd})\"")
        self.machine.until(f"{CTL} endpoint health --cluster && kubectl get --raw=/readyz", 900)

    def await_writes(self):
        """Waits until both etcd and the API server have acknowledged more."""
        known, deadline = len(self.machine.acknowledged()), time.monotonic() + 600
        while len({line.split()[0] for line in self.machine.acknowledged()[known:]}) < 2:
            if time.monotonic() > deadline:
                raise FaultError("the writers get no acknowledgement")
            time.sleep(0.5)

    def check(self):
        self.await_writes()
        acknowledged = set(self.machine.acknowledged())
        words = self.run(f"{CTL} get --prefix /written/").split()
        pairs = zip(words[::2], words[1::2], strict=True)
        stored = {f"key {key.removeprefix('/written/')}" for key, value in pairs if key == value}
        stored |= {f"config_map {name}" for name in self.run(
            "kubectl get configmaps --template='{{range .items}}{{.data.name}} {{end}}'").split()}
        if lost := acknowledged - stored:
            raise FaultError(f"{len(lost)} acknowledged writes are lost, such as {min(lost)}")
        maps = sum(line.startswith("config_map") for line in acknowledged)
        return f"all {len(acknowledged) - maps} keys and {maps} config maps are there"

    def set_image(self, image):
        self.run(f"cp {MANIFEST} /root/etcd.yaml && sed 's#image: .*#image: {image}#' /root/etcd.yaml > {MANIFEST}")

    def configure(self, lines):
        """Replaces the image in the ClusterConfiguration."""
        found = json.loads(self.run("kubectl -n kube-system get configmap kubeadm-config -o json"))
        text = re.sub(r"(?m)^    image(Repository|Tag): .*\n", "", found["data"]["ClusterConfiguration"])
        patch = {"data": {"ClusterConfiguration": expect("  local:", text).replace("  local:\n", f"  local:\n{lines}")}}
        self.run(f"kubectl -n kube-system patch configmap kubeadm-config --patch-file=/dev/stdin <<'END'\n"
                 f"{json.dumps(patch)}\nEND")

    def restore_steps(self):
        """Restores last.db beside the member, and returns the printed commands: stop, place and log."""
        restore = "etcdutl restore --from=last.db --data-dir=restored"
        flags = TO_COPY.findall(self.run(f"{restore}; rm -r restored"))[0]
        return TO_COPY.findall(self.run(f"{restore} {flags}"))

    def start_as_doctor_says(self):
        *_, start = TO_COPY.findall(expect("Nothing listens", self.machine.attempt(f"{PATIENT} doctor")[1]))
        self.run(expect("^etcdutl node start ", start))
        self.await_program(is_netcd=True)

    def prepare(self):
        """Go etcd: doctor, snapshot, health and alarms"""
        self.await_program(is_netcd=False)
        expect("Found the member cp1 of kubeadm", self.machine.attempt(f"{PATIENT} doctor")[1])
        expect(r"\A\Z", self.run(f"{CTL} snapshot save backup.db > /dev/null 2>&1; {CTL} alarm list"))
        self.start_writers()

    def move_to_netcd(self):
        """The manifest and the ClusterConfiguration get netcd's image"""
        self.set_image(self.netcd_image)
        self.await_program(is_netcd=True)
        repository, tag = self.netcd_image.split("/etcd:")
        self.configure(f"    imageRepository: {repository}\n    imageTag: {tag}\n")

    def use_the_pod(self):
        """doctor, k8s get and snapshot save, on the node and through kubectl exec"""
        self.machine.until(
            "kubectl -n kube-system get pod etcd-cp1 -o jsonpath='{.spec.containers[0].image} "
            f"{{.status.containerStatuses[0].ready}}' | grep -x '{self.netcd_image} true'")
        self.run("kubectl create secret generic plain --from-literal=word=plain")
        for enter in ("", EXEC):
            # An emulated disk may earn a warning.
            code, text = self.machine.attempt(f"{enter} {PATIENT} doctor")
            expect(r"(?s)\A[01] Found the member cp1 of kubeadm.*runs netcd.*\[plain-secrets\]", f"{code} {text}")
            expect("etcd-cp1", self.run(f"{enter} {PATIENT} k8s get pods -A"))
            expect("Snapshot saved", self.run(f"{enter} {CTL} snapshot save /var/lib/etcd/saved.db"))
            self.run("etcdutl snapshot status /var/lib/etcd/saved.db && rm /var/lib/etcd/saved.db")

    def kill_the_machine(self):
        """The machine is killed under writes"""
        self.await_writes()
        time.sleep(random.uniform(0, 10))
        self.machine.kill()
        self.machine.boot()
        self.machine.until(f"{CTL} endpoint health && kubectl get --raw=/readyz", 900)
        self.start_writers()

    def follow_doctor(self):
        """The member is stopped and started with the commands of doctor"""
        self.run(f"{CTL} snapshot save last.db")
        stop, _, log = self.restore_steps()
        self.run(f"{stop} && rm -r restored")
        expect("HEALTHY|WARNING", self.machine.attempt("etcdutl doctor --data-dir=/var/lib/etcd")[1])
        self.start_as_doctor_says()
        expect('"msg"', self.run(log))

    def stop_after_a_crash(self):
        """The member is stopped while the kubelet starts it again, and stays stopped"""
        stop, _, _ = self.restore_steps()
        self.run("rm -r restored; pkill -KILL -x etcd; until pgrep -f '^[^ ]*runc .* create '; do sleep 0.1; done\n"
                 f"{stop}\nfor _ in $(seq 45); do if pgrep -x etcd; then exit 1; fi; sleep 1; done", 300)
        self.start_as_doctor_says()

    def restore(self):
        """A snapshot is restored with the commands of etcdutl restore, while the kubelet reaches no API server"""
        self.run(f"systemctl stop writers; {CTL} snapshot save last.db; {CTL} put /later 1")
        steps = self.restore_steps()
        self.run(f"sed -i s/:6443/:6444/ {KUBELET_CONFIGURATION}; systemctl restart kubelet")
        self.machine.until("python3 -c \"import urllib.request as web; web.urlopen('http://127.0.0.1:10248/healthz')\"")
        # Such a kubelet leaves the pod running.
        self.run(f"sleep 20; mv {MANIFEST} /etc/kubernetes/etcd.yaml.stopped; sleep 30; pgrep -x etcd")
        for line in steps[:-1]:
            self.run(line)
        self.machine.until(f"{CTL} endpoint health")
        self.run(f"sed -i s/:6444/:6443/ {KUBELET_CONFIGURATION}; systemctl restart kubelet")
        self.await_program(is_netcd=True)
        expect(r"\A\Z", self.run(f"{CTL} get /later"))
        self.start_writers()

    def erase(self):
        """A deleted secret is erased from the files"""
        search = "grep -rl text-of-a-secret /var/lib/etcd"
        self.run("kubectl create secret generic gone --from-literal=word=text-of-a-secret; kubectl delete secret gone")
        self.run(search)
        expect(r"copies\s+in\s+/var/lib/etcd/member.old",
               self.machine.attempt(f"{CTL} reclaim --erase --yes")[1])
        self.run(f"rm -r /var/lib/etcd/member.old; {CTL} reclaim --erase --yes; ! {search}")

    def go_back(self):
        """The ClusterConfiguration and the manifest get Go's image again"""
        self.configure(f"    imageTag: {self.go_image.split(':')[1]}\n")
        self.set_image(self.go_image)
        self.await_program(is_netcd=False)
