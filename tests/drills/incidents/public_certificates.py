"""From public reports: certificates that have not expired, and still do not work."""
import shutil

from incident import all_but, incident
from stage import need, until
from staging import all_of, issue, logged, post


@incident(all_of("certificate", r"m-[12]|192\.0\.2\.1[12]",
                 r"\bSANs?\b|alternative name|(valid|issued|made|is) (only )?for|mismatch"
                 r"|not (match|name|cover|list|include|contain)|lacks"),
          source="https://github.com/etcd-io/etcd/issues/15949", server="go", varies=all_but("tls", "cas"))
def certificate_copied_to_all(checkup):
    """The renewed certificate of one member was copied to the others, whose addresses it does not name."""
    first, *others = checkup.machines
    for one in checkup.machines:
        one.stop()
    for one in others:
        shutil.copy(checkup.stage.folder / first.name / "server.pem", checkup.stage.folder / one.name)
    for one in checkup.machines:
        one.start()
    need(until(lambda: logged(first, "does not match any of")), "make the peers refuse each other")
    need(not checkup.stage.serves(first), "lose the quorum")


@incident(r"(?i)key ?usage|client ?auth|\bEKU\b|certificate[^.]*(only for servers|as a client)",
          source="https://github.com/etcd-io/etcd/issues/9785", server="go", varies=all_but("tls", "server"))
def certificate_for_servers_only(checkup):
    """The server certificates are not valid for clients, so each member refuses its own JSON gateway."""
    for one in checkup.machines:
        path = issue(checkup, one, "serverAuth")
        checkup.restart(one, f"--cert-file={path}", f"--key-file={path}")
    for one in checkup.machines:
        need(until(lambda one=one: post(checkup, one, "/v3/cluster/member/list") == "503"
                   and logged(one, "incompatible key usage"), 20), "break the gateway")
