"""Certificates, and endpoints that are not what the operator thinks."""
import http.server
import subprocess
import threading
import time

from incident import all_but, incident
from stage import need, until
from staging import accepts, issue, logged, restart_all


def ask_at(checkup, endpoints):
    checkup.line = f"ETCDCTL_ENDPOINTS={endpoints} {checkup.line}"


def sign_again(checkup, path, first_day, last_day):
    """Gives the certificate in a file other dates, which count from today."""
    authority, folder = checkup.stage.folder / "ca/client-1.pem", checkup.stage.root / "signing"
    folder.mkdir(exist_ok=True)
    (folder / "index").write_text("")
    (folder / "config").write_text(
        "[ca]\ndefault_ca=own\n[own]\ndatabase=index\nnew_certs_dir=.\nserial=serial\ndefault_md=sha256\n"
        "copy_extensions=copy\npolicy=any\n[any]\ncommonName=supplied\n")

    def openssl(*arguments):
        return subprocess.run(["openssl", *arguments], cwd=folder, check=True, capture_output=True).stdout

    def date(day):
        return time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + day * 86400))

    openssl("x509", "-x509toreq", "-in", path, "-key", path, "-copy_extensions", "copy", "-out", "request")
    path.write_bytes(openssl("pkey", "-in", path) + openssl(
        "ca", "-batch", "-notext", "-config", "config", "-in", "request", "-cert", authority, "-keyfile", authority,
        "-rand_serial", "-startdate", date(first_day), "-enddate", date(last_day)))


@incident("has expired", rule="certificate-expired", server="go", varies=all_but("tls"))
def all_certificates_expired(checkup):
    """After a year, the machines restart. Without a quorum, no member completes a handshake with a client."""
    for one in checkup.machines:
        one.stop()
        sign_again(checkup, checkup.stage.folder / one.name / "server.pem", -366, -1)
        one.start()
    sign_again(checkup, checkup.stage.folder / "admin/client.pem", -366, -1)
    need(until(lambda: all(accepts(one.address, 2380) for one in checkup.machines)), "restart")


@incident("expires in", rule="certificate-expires", layouts=("init",), is_cured=True)
def certificate_ends_soon(checkup):
    """The administrator's certificate is nearly a year old."""
    sign_again(checkup, checkup.stage.folder / "admin/client.pem", -360, 5)
    checkup.applies = "With the folder"


@incident("client certificate is needed", rule="certificate-refused")
def no_client_certificate(checkup):
    """The operator has forgotten --cert."""
    checkup.line = f"-u ETCDCTL_CERT -u ETCDCTL_KEY {checkup.line}"


@incident("peer certificate of m-2: it is not for servers", rule="peer-certificate", varies=all_but("tls"))
def wrong_peer_certificate(checkup):
    """A member got a peer certificate for signing code."""
    member = checkup.machines[2]
    path = issue(checkup, member, "codeSigning", "peer" if checkup.stage.scenario.layout == "two-cas" else "client")
    checkup.restart(member, f"--peer-cert-file={path}", f"--peer-key-file={path}", waits=False)
    need(until(lambda: logged(checkup.machines[0], "incompatible key usage")), "make the peers refuse it")
    need(until(lambda: checkup.stage.serves(checkup.machines[0])), "keep the quorum")


@incident("without a certificate", rule="open-peer-port", layouts=("http-port",), auth=True)
def open_peer_port(checkup):
    """The client port needs a login, but the peer port is open to all."""


@incident("refuses to answer this user", rule="denied", server="go", layouts=("http-port",), auth=True, size=1)
def no_login(checkup):
    """The operator has forgotten --user."""
    checkup.line = f"-u ETCDCTL_USER {checkup.line} --metrics-urls=http://:1"


@incident("not a valid endpoint", rule="bad-endpoint", size=1)
def bad_endpoint(checkup):
    """The port has a typing error."""
    ask_at(checkup, "https://192.0.2.10:23x9")


@incident("not the client port", rule="wrong-port", layouts=("http-port",), size=1)
def peer_port_as_endpoint(checkup):
    """The operator has named the peer port."""
    ask_at(checkup, checkup.machines[0].peer_url)


@incident("does not use TLS", rule="wrong-scheme", layouts=("http-port",), size=1)
def wrong_scheme(checkup):
    """The operator has written https."""
    ask_at(checkup, checkup.machines[0].peer_url.replace("http:", "https:"))


@incident("is not etcd", rule="not-etcd", size=1)
def web_server(checkup):
    """Another program has the port."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 8080), http.server.BaseHTTPRequestHandler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    ask_at(checkup, "http://127.0.0.1:8080")


@incident("Nothing listens", rule="unreachable", size=1)
def nothing_listens(checkup):
    """The only member is stopped."""
    checkup.machines[0].stop()


@incident("advertise no address", rule="client-url")
def any_address_advertised(checkup):
    """The address for listening was advertised too."""
    restart_all(checkup, "--advertise-client-urls=https://0.0.0.0:2379")


@incident("gateway of .* is off", rule="gateway", flags=("--enable-grpc-gateway=false",), size=1)
def gateway_off(checkup):
    """Clients that use JSON get 404."""
