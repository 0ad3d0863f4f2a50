"""What only a member's own machine can tell."""
import signal
import socket
import time
from types import SimpleNamespace

from incident import EVERYTHING, all_but, incident
from incidents.sick_data import restore
from stage import need, until
from staging import accepts, change_members, fail_to_start, id_of, in_background, logged

LAYOUTS = ("kubeadm", "http-port")


def look(checkup):
    """In a varied drill, doctor must send the operator there."""
    if not checkup.stage.scenario.is_varied:
        checkup.go_to(checkup.victim)


@incident("m-2 does not run.* not defined: -quota", rule="not-running", server="go", layouts=LAYOUTS, is_cured=True,
          varies=EVERYTHING)
def mistyped_flag(checkup):
    """No rule knows this error."""
    member = checkup.victim
    member.shut_down()
    member.more_flags += ("--quota=8",)
    fail_to_start(member)
    look(checkup)
    checkup.before["Remove that cause"] = lambda: setattr(member, "more_flags", ())


@incident(r"m-2 does not run.*\(busybox\) listens at 192.0.2.12:2380", rule="not-running", is_cured=True,
          varies=EVERYTHING)
def port_taken(checkup):
    """Another program has started first."""
    member = checkup.victim
    member.shut_down()
    other = in_background(checkup, f"exec {' '.join(member.enter)} busybox httpd -f -p {member.address}:2380")
    need(until(lambda: accepts(member.address, 2380)), "take the port")
    fail_to_start(member)
    look(checkup)
    checkup.before["Remove that cause"] = other.kill


@incident("process of m-2 is suspended", rule="stalled", server="go", is_cured=True, varies=all_but("restart"))
def suspended(checkup):
    """Somebody has left a debugger."""
    checkup.victim.process.send_signal(signal.SIGSTOP)
    need(until(lambda: checkup.stage.serves(checkup.machines[0])), "keep the quorum")
    look(checkup)


@incident("^Nothing listens", rule="unreachable")
def restored_after_removal(checkup):
    """Its log still ends with the removal, although the files that were moved into place are older."""
    member, backup = checkup.victim, checkup.stage.root / "backup.db"
    need(checkup.stage.ask(checkup.leader, "snapshot", "save", backup, seconds=20), "save a backup")
    side = SimpleNamespace(name=member.name, peer_url=member.peer_url, data=member.data.with_suffix(".new"))
    restore(checkup, side, backup)
    change_members(checkup, "remove", id_of(checkup, member))
    need(until(lambda: not member.runs and logged(member, "permanently removed"), 20), "make the member exit")
    time.sleep(4)
    for one in checkup.machines:
        one.wipe()
    side.data.rename(member.data)
    look(checkup)
    checkup.skips = "."


@incident("rejected connection.* times", rule="log-errors", server="go")
def client_without_tls(checkup):
    """A client fails again and again, which only the member's log shows."""
    for _ in range(20):
        with socket.create_connection((checkup.victim.address, 2379)) as client:
            client.sendall(b"GET / HTTP/1.1\r\n\r\n")
            client.recv(1)
    need(until(lambda: logged(checkup.victim, "does not look like a TLS handshake")), "make the member log it")
    look(checkup)
