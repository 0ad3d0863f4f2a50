"""Helpers that stage incidents. All that they change ends with the namespaces of the drill."""
import contextlib
import json
import queue
import re
import shlex
import shutil
import socket
import subprocess
import threading
import time
from pathlib import Path

from database import diverge
from judge import DAMAGED, VALUE
from machines import ip
from stage import need, until
from terminal import Command

# From linux/socket.h, linux/if_packet.h and linux/if_ether.h.
SOL_PACKET, PACKET_VNET_HDR, ETH_P_ALL = 263, 15, 3

SYNCING_THREADS = ("raft", "log writer", "apply", "store", "housekeeping")


def all_of(*patterns):
    """A pattern for a text that matches each of these, in any order and any case."""
    return "(?is)" + "".join(f"(?=.*(?:{one}))" for one in patterns)


def logged(machine, pattern):
    return re.search(pattern, machine.log.read_text(errors="replace"))


def status(checkup, machine):
    """Empty if the member does not answer."""
    answer = checkup.stage.ask(machine, "endpoint", "status")
    return answer[0]["Status"] if answer else {}


def id_of(checkup, machine):
    return f"{need(until(lambda: status(checkup, machine)), f'ask {machine}')['header']['member_id']:x}"


def change_members(checkup, *arguments):
    """A cluster refuses this in the first seconds after its members have connected."""
    need(until(lambda: checkup.stage.ask(checkup.machines[0], "member", *arguments, seconds=5)),
         f"run member {arguments[0]}")


def restart_all(checkup, *flags):
    for one in checkup.machines:
        checkup.restart(one, *flags)


def await_no_leader(checkup, machine):
    need(until(lambda: (answer := status(checkup, machine)) and not answer.get("leader")), "lose the leader")


def fail_to_start(machine):
    machine.start()
    need(until(lambda: not machine.runs, 20), f"make {machine} exit at its start")


def examine_files(checkup, machine):
    """The member does not come up, so the operator goes to its machine. In a varied drill, doctor must say so."""
    if not checkup.stage.scenario.is_varied:
        checkup.line, checkup.machine = f"etcdutl doctor --data-dir={machine.data}", machine
    checkup.fills |= {"NAME": machine.name, "PEER_URL": machine.peer_url}


def put_large(checkup, key):
    return checkup.stage.ask(checkup.machines[0], "put", key, "x" * 120_000)


def post(checkup, machine, path):
    """Returns the HTTP status of a request to the JSON gateway, as text."""
    own = checkup.stage.credentials
    return subprocess.run(
        ["curl", "--silent", "--noproxy", "*", "--max-time", "3", "--output", "/dev/null", "--write-out",
         "%{http_code}", "--cacert", own["ETCDCTL_CACERT"], "--cert", own["ETCDCTL_CERT"], "--data", "{}",
         machine.url + path], capture_output=True, text=True).stdout


def accepts(address, port):
    """Whether the administrator's machine can connect."""
    with socket.socket() as client:
        client.settimeout(1)
        return client.connect_ex((address, port)) == 0


def issue(checkup, machine, usage, side="client"):
    """Returns a file with a new key and a certificate of the cluster's CA for the member's addresses."""
    authority, path = checkup.stage.folder / f"ca/{side}-1.pem", checkup.stage.root / f"{machine}-issued.pem"
    path.write_bytes(subprocess.run(
        ["openssl", "req", "-config", "/dev/null", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
         "-noenc", "-keyout", "-", "-days", "365", "-subj", f"/CN={machine}", "-CA", authority, "-CAkey", authority,
         "-addext", f"subjectAltName=IP:{machine.address},IP:127.0.0.1,DNS:localhost",
         "-addext", f"extendedKeyUsage={usage}"], check=True, capture_output=True).stdout)
    return path


def drop_incoming(machine, port, source="0.0.0.0/0"):
    rules = ("table inet drill {\nchain input {\ntype filter hook input priority 0\n"
             f"ip saddr {source} tcp dport {port} drop\n}}\n}}\n")
    subprocess.run([*machine.enter, "nft", "-f", "-"], input=rules, text=True, check=True)


def replace_file(checkup, path, text):
    """Mounts a file over one of the system, and returns it for later changes."""
    own = checkup.stage.root / path.replace("/", "-")
    own.write_text(text)
    subprocess.run(["mount", "--bind", own, path], check=True)
    return own


def move_to_volume(machine, megabytes):
    """Gives a stopped member a small file system of its own."""
    old = machine.data.rename(machine.data.with_suffix(".old"))
    subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "-o", f"size={megabytes}m", "none", machine.data], check=True)
    shutil.copytree(old, machine.data, dirs_exist_ok=True)
    shutil.rmtree(old)


def delay_link(machine, seconds):
    """Delays each frame to and from a machine. Not every kernel has netem, so threads pass the frames on."""
    far = f"{machine}-far"
    ip(f"link add {far} type veth peer name {machine}-hub", f"link set {machine}-hub master hub up",
       f"link set {far} arp off up", f"link set {machine} nomaster arp off")

    def tap(link):
        end = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        # This header carries what a veth leaves undone: the checksum, and the split into segments.
        end.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
        end.bind((link, ETH_P_ALL))
        return end

    def receive(end, frames):
        while True:
            frame, address = end.recvfrom(1 << 17)
            if address[2] != socket.PACKET_OUTGOING:
                frames.put((time.monotonic() + seconds, frame))

    def send(end, frames):
        while True:
            due, frame = frames.get()
            time.sleep(max(0, due - time.monotonic()))
            end.send(frame)

    ends = tap(machine.name), tap(far)
    for source, target in ends, ends[::-1]:
        frames = queue.SimpleQueue()
        threading.Thread(target=receive, args=(source, frames), daemon=True).start()
        threading.Thread(target=send, args=(target, frames), daemon=True).start()


def change_value(checkup, machine, old=VALUE, new=DAMAGED):
    """Changes a value in a member's database, which starts again without noticing it."""
    machine.shut_down()
    database = machine.data / "member/snap/db"
    need(old.encode() in (content := database.read_bytes()), "find the value")
    database.write_bytes(diverge(content, old.encode(), new.encode()))
    machine.start()


def make_learner(checkup, machine):
    change_members(checkup, "remove", id_of(checkup, machine))
    machine.wipe()
    change_members(checkup, "add", machine.name, "--learner", f"--peer-urls={machine.peer_url}")
    checkup.restart(machine, "--initial-cluster-state=existing", waits=False)
    await_keys(checkup, machine)


def await_keys(checkup, machine):
    need(until(lambda: (checkup.stage.ask(machine, "get", "--consistency=s", "--prefix", "drill/") or {}).get("kvs")),
         f"read at {machine}")


def lead(checkup, machine):
    target = id_of(checkup, machine)
    need(until(lambda: (leader := checkup.leader) is machine or checkup.stage.ask(leader, "move-leader", target)),
         "move the leader")


def set_flag(checkup, machine, name, value):
    """For the next start, in each layout but the chart."""
    if checkup.stage.scenario.layout != "init":
        machine.more_flags += (f"--{name}={value}",)
        return
    path = checkup.stage.root / "etc" / machine.name / "etcd.yaml"
    path.write_text(re.sub(rf"(?m)^{name}:.*\n", "", path.read_text()) + f"{name}: {value}\n")


def drop_between(machine, other):
    rules = (f"table inet apart {{\nchain input {{\ntype filter hook input priority 0\n"
             f"ip saddr {other.address} meta l4proto tcp reject with tcp reset\n}}\n}}\n")
    subprocess.run([*machine.enter, "nft", "-f", "-"], input=rules, text=True, check=True)


def delay_syncs(machine, milliseconds):
    """Makes each fdatasync of a running netcd member take longer.

    strace stops a thread at each system call, which takes long on a busy machine. So it leaves alone the threads that
    do not sync, and the member answers as fast as it would with a slow disk.
    """
    threads = [task.name for task in Path(f"/proc/{machine.process.pid}/task").iterdir()
               if name_of(task) in SYNCING_THREADS]
    need(len(threads) == len(SYNCING_THREADS), "find the threads that sync")
    tracer = subprocess.Popen(
        ["strace", "-o", "/dev/null", "-e", "trace=fdatasync", "-e", f"inject=fdatasync:delay_enter={milliseconds}ms",
         "-p", ",".join(threads)], stderr=subprocess.PIPE, text=True)
    need(all("attached" in tracer.stderr.readline() for _ in threads), "attach strace")


def name_of(task):
    """None if the thread has ended."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return (task / "comm").read_text().strip()


def in_background(checkup, line):
    """Runs a line on the administrator's machine until the drill ends."""
    return Command(checkup.stage, f"sh -c {shlex.quote(line)}")


def alter_observations(checkup, change):
    """For what a drill cannot stage, such as a wrong clock: doctor judges saved answers, which this has changed."""
    path = checkup.stage.root / "seen.json"
    Command(checkup.stage, f"{checkup.line} --save={path}").succeeds()
    change(seen := json.loads(path.read_text()))
    path.write_text(json.dumps(seen))
    checkup.line = f"etcdctl doctor --from={path}"
