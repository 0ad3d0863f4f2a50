"""From further public reports: certificates, ports, addresses, owners and disks."""
import os
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

from incident import incident
from judge import VALUE
from machines import ip
from stage import need, until
from staging import accepts, all_of, delay_syncs, fail_to_start, issue, logged, status

NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-keyout", "-")
NOBODY = 65534

# The preface of HTTP/2 and an empty SETTINGS frame, after which a server keeps an idle connection.
HTTP2_GREETING = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])


def openssl(*arguments):
    return subprocess.run(["openssl", *arguments], check=True, capture_output=True).stdout


def handshake(checkup, machine):
    """What OpenSSL says about the certificate on a member's client port."""
    own = checkup.stage.credentials
    return subprocess.run(
        ["openssl", "s_client", "-connect", f"{machine.address}:2379", "-CAfile", own["ETCDCTL_CACERT"], "-cert",
         own["ETCDCTL_CERT"]], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=20).stdout


def keeps_quorum(checkup):
    need(until(lambda: checkup.stage.serves(checkup.machines[0])), "keep the quorum")


@incident(all_of(r"certificate|x509", r"\bexpired\b|NotTimeValid|no longer valid|(was|only) valid until|ran out"),
          source="https://wikitech.wikimedia.org/wiki/Incidents/2022-05-01_etcd", server="go")
def client_port_certificates_expired(checkup):
    """Nobody renewed the certificates that the members show to clients, so no client connects any more."""
    authority = checkup.stage.folder / "ca/client-1.pem"
    for one in checkup.machines:
        key, path = issue(checkup, one, "serverAuth,clientAuth"), checkup.stage.root / f"{one}-expired.crt"
        path.write_bytes(openssl("req", "-config", "/dev/null", "-new", "-key", key, "-subj", f"/CN={one}",
                                 "-addext", f"subjectAltName=IP:{one.address},IP:127.0.0.1,DNS:localhost"))
        path.write_bytes(openssl("x509", "-req", "-in", path, "-copy_extensions", "copy", "-CA", authority,
                                 "-CAkey", authority, "-days", "0"))
        checkup.restart(one, f"--cert-file={path}", f"--key-file={key}", waits=False)
        need(until(lambda one=one: "certificate has expired" in handshake(checkup, one)), "show the old certificate")
    checkup.victim = checkup.machines[0]
    need(all(one.runs and not checkup.stage.serves(one) for one in checkup.machines), "lock the clients out")


@incident(r"(?i)\b(disk|storage|volume|f(data)?sync|sync)(s|ing)?\b[^.]*"
          r"(slow|stall|stuck|hang|hung|latency|\btakes?\b|\btook\b|\btaken\b)"
          r"|(slow|stalled|stuck|hung|hanging) (disk|storage|volume|f(data)?sync|sync)"
          r"|(waits?|waiting|waited|takes?|took|needs?)\b[^.]* (for (its|the) disk|to f?sync)",
          source="https://github.com/patroni/patroni/issues/1755", layouts=("http-port",), size=1)
def disk_stalls(checkup):
    """The disk of the only member takes many seconds for each sync, so the writes of Patroni time out."""
    member = checkup.victim = checkup.machines[0]

    def write():
        return checkup.stage.ask(member, "put", "/service/main/leader", "first", seconds=3)

    def keep_writing():
        while True:
            write()
            time.sleep(7)

    delay_syncs(member, 8000)
    threading.Thread(target=keep_writing, daemon=True).start()
    need(not any(write() for _ in range(6)), "make the writes time out")
    need(member.runs and accepts(member.address, 2379), "keep the member running")


@incident(r"(?i)(unknown|another|different|other|untrusted|wrong|foreign) (certificate )?(authority|CA\b|issuer|root)"
          r"|not (signed|issued) by|UntrustedRoot|PartialChain|NotSignatureValid|local issuer"
          r"|(certificate|\bCA\b|issuer)[^.]*(not trust|untrusted)|not trust[^.]*(certificate|\bCA\b|issuer)",
          source="https://github.com/kelseyhightower/kubernetes-the-hard-way/issues/302")
def certificate_of_second_authority(checkup):
    """A member's certificate comes from a CA that was made anew, with the old name and another key."""
    member = checkup.victim = checkup.machines[2]
    name = openssl("x509", "-in", checkup.stage.folder / "ca/client-1.pem", "-noout", "-subject", "-nameopt", "compat")
    request = ("req", "-config", "/dev/null", "-x509", *NEW_KEY, "-days", "365")
    authority = checkup.stage.root / "second-ca.pem"
    authority.write_bytes(openssl(*request, "-subj", name.decode().strip().removeprefix("subject="),
                                  "-addext", "basicConstraints=critical,CA:true", "-addext", "keyUsage=keyCertSign"))
    member.shut_down()
    (checkup.stage.folder / member.name / "server.pem").write_bytes(openssl(
        *request, "-subj", f"/CN={member}", "-CA", authority, "-CAkey", authority,
        "-addext", f"subjectAltName=IP:{member.address},IP:127.0.0.1,DNS:localhost",
        "-addext", "extendedKeyUsage=serverAuth,clientAuth"))
    member.start()
    need(until(lambda: any(text in handshake(checkup, member) for text in ("signature failure", "unable to verify"))),
         "show the foreign certificate")
    need(member.runs and not checkup.stage.serves(member), "make the clients refuse the member")
    keeps_quorum(checkup)


@incident(all_of(r"\bpeers?\b|:2380", r"localhost|loopback",
                 r"loopback|listed|lists|advertis|regist|wrong|default|differ|instead|\bbut\b|other (member|machine)"
                 r"|(its|their) own (machine|host)|peer (url|address)[^.]* is \S*localhost"),
          source="https://github.com/gardener/etcd-backup-restore/issues/500", server="go", layouts=("http-port",),
          size=1)
def restored_with_default_peer_url(checkup):
    """A restore without a peer URL has listed the only member under localhost, where no second member can find it."""
    member = checkup.victim = checkup.machines[0]
    backup = checkup.stage.root / "backup.db"
    need(checkup.stage.ask(member, "snapshot", "save", backup, seconds=20), "save a snapshot")
    member.wipe()
    subprocess.run([checkup.stage.go / "etcdutl", "snapshot", "restore", backup, f"--data-dir={member.data}"],
                   check=True, capture_output=True)
    checkup.restart(member)
    listed = need(until(lambda: checkup.stage.ask(member, "member", "list")), "list the members")["members"]
    need([one["peerURLs"] for one in listed] == [["http://localhost:2380"]], "get the wrong peer URL")


@incident(r"(?i)cluster.?IDs?\b[^.]*(mismatch|differ|not match)|(different|another|other|two|wrong) cluster.?IDs?\b"
          r"|(another|a different|a second|a separate|a foreign|its own) cluster|cluster of its own"
          r"|(two|2|different|separate) clusters",
          source="https://github.com/bitnami/charts/issues/7821", layouts=("http-port",))
def member_with_other_cluster_id(checkup):
    """A member was set up as a founder instead of joining, so it has another cluster ID and its peers ignore it."""
    member = checkup.victim = checkup.machines[2]
    member.wipe()
    checkup.restart(member, "--initial-cluster-token=etcd-cluster-k8s", waits=False)
    need(until(lambda: logged(member, "(?i)cluster ID mismatch")), "get the reported error")
    need(member.runs and not checkup.stage.serves(member), "keep the member from serving")
    keeps_quorum(checkup)


@incident(r"(?i)permission|access[^.]* denied|EACCES|\bowner|owned by|belongs? to (root|(another|the) user|user|uid)"
          r"|(may|must) not (read|open|write|enter)|not (readable|writable|allowed to (read|open|write))",
          source="https://github.com/kubernetes-sigs/kubespray/issues/980", layouts=("http-port",))
def files_belong_to_root(checkup):
    """The folder with a member's files has passed to root, while the service runs as a user of its own."""
    member = checkup.victim = checkup.machines[2]
    member.shut_down()
    checkup.stage.root.chmod(0o755)
    subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", member.data], check=True)
    member.wrapper = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
    checkup.restart(member)
    member.shut_down()
    subprocess.run(["chown", "-R", "0:0", member.data / "member"], check=True)
    (member.data / "member").chmod(0o700)
    fail_to_start(member)
    need(logged(member, "(?i)permission denied|access[^\n]* denied"), "get the reported error")
    keeps_quorum(checkup)


@incident(r"(?i)(database|\bdb\b|bolt|backend)[^.]*(damaged|corrupt|broken|torn)|self.identifies|reachable pages"
          r"|(damaged|corrupt(ed)?|broken|torn|invalid|zeroed) (database|db\b|pages?\b|b?bolt|backend)"
          r"|\bpages?\b[^.]*(damaged|corrupt|invalid|zero)",
          source="https://github.com/etcd-io/etcd/issues/18096", server="go")
def database_page_zeroed(checkup):
    """After a power cut, a page in the tree of a member's database holds only zeros, and each start panics."""
    member = checkup.victim = checkup.machines[2]
    checkup.judge.write(member, "late", 20)
    member.shut_down()
    database, size = member.data / "member/snap/db", os.sysconf("SC_PAGE_SIZE")
    content = database.read_bytes()
    pages = (content[start:start + size] for start in range(0, len(content), size))
    database.write_bytes(b"".join(bytes(size) if VALUE.encode() in page else page for page in pages))
    fail_to_start(member)
    need(logged(member, "self identifies as 0|failed to get all reachable pages"), "get the reported error")
    keeps_quorum(checkup)


@incident(r"(?i)already in use|EADDRINUSE|(port|address|2379)[^.]*\b(in use|taken|occupied|(held|used) by)"
          r"|(another|other|different|foreign) (process|program|server|service)[^.]*(listen|port|2379|answers)"
          r"|(something|server|program|process)[^.]*(not|other than) (an )?etcd",
          source="https://github.com/kubernetes/kubernetes/issues/33689")
def client_port_taken(checkup):
    """Another program on a member's machine listens on the client port, so the member exits at each start."""
    member = checkup.victim = checkup.machines[2]
    member.shut_down()
    (pages := checkup.stage.root / "pages").mkdir()
    subprocess.Popen([*member.enter, sys.executable, "-m", "http.server", "--directory", pages, "2379"],
                     stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    need(until(lambda: accepts(member.address, 2379)), "take the port")
    fail_to_start(member)
    need(logged(member, "(?i)already in use"), "get the reported error")
    keeps_quorum(checkup)


@incident(r"(?i)cannot assign requested address|EADDRNOTAVAIL|192\.0\.2\.52|(address|\bIP\b)[^.]* (has )?changed"
          r"|(machine|host|node|interface)[^.]*(not have|no longer has|lacks|has no)[^.]*(address|\bIP\b|192\.0\.2\.12)"
          r"|not (an?|one of the|the) (local )?(IP )?address(es)? of|not a local address|no (local )?interface has",
          source="https://github.com/kubernetes/kubernetes/issues/89368", server="go")
def machine_has_new_address(checkup):
    """A machine has come back from a reboot with another address, and its member still tries to listen on the old."""
    member = checkup.victim = checkup.machines[2]
    member.shut_down()
    ip(f"address del {member.address}/24 dev eth0", "address add 192.0.2.52/24 dev eth0", space=member.name)
    fail_to_start(member)
    need(logged(member, "bind: cannot assign requested address"), "get the reported error")
    keeps_quorum(checkup)


@incident(r"(?i)descriptors?|open files|NOFILE|EMFILE|ulimit|\bfds?\b|(too many|leak\w*) (\w+ )?(connections|sockets)"
          r"|connections?[^.]*(limit|leak)|limit[^.]*connections",
          source="https://github.com/etcd-io/etcd/issues/2928", server="go", layouts=("http-port",))
def client_leaks_connections(checkup):
    """A client never closes its connections, until a member's limit of open files leaves none for other clients."""
    member = checkup.victim = checkup.machines[2]
    member.wrapper = ["prlimit", "--nofile=1024"]
    checkup.restart(member)
    checkup.leaked = []
    for _ in range(920):
        checkup.leaked.append(socket.create_connection((member.address, 2379), timeout=10))
        checkup.leaked[-1].sendall(HTTP2_GREETING)
    # Go etcd keeps 150 descriptors from its clients.
    need(until(lambda: len(list(Path(f"/proc/{member.process.pid}/fd").iterdir())) > 1024 - 150), "use up the limit")
    need(member.runs and not status(checkup, member), "lock other clients out")
    keeps_quorum(checkup)
