"""Floods of keys, and the limits for them."""
import base64
import http.client
import itertools
import json
import re
import threading

from incident import incident
from stage import need, until
from staging import restart_all

REPORTS = "/registry/example.com/reports/"


def create(checkup, keys):
    """Returns the answer to a transaction that puts the keys."""
    link = http.client.HTTPConnection(checkup.machines[0].address, 2382, timeout=30)
    link.request("POST", "/v3/kv/txn", json.dumps(
        {"success": [{"request_put": {"key": base64.b64encode(key.encode()).decode()}} for key in keys]}))
    return link.getresponse().read().decode()


def limit(checkup, line):
    (path := checkup.stage.root / "key-limits").write_text(f"{line}\n")
    restart_all(checkup, f"--key-limits={path}")
    return path


def await_finding(checkup, rule):
    return need(until(lambda: [one for one in checkup.examine()[0] if one["rule"] == rule]), f"get {rule}")[0]


@incident(f"{REPORTS} has reached", rule="key-limit", layouts=("http-port",), is_cured=True)
def full_prefix(checkup):
    """The operator raises the limit."""
    path = limit(checkup, "/registry/{kind}/ 100")
    create(checkup, [f"{REPORTS}shop/{number}" for number in range(100)])
    await_finding(checkup, "key-limit")
    checkup.applies = "raise the limit"
    checkup.after["raise the limit"] = lambda: path.write_text("/registry/{kind}/ 1000\n")


@incident("cannot use the file", rule="key-limits-file", layouts=("http-port",), is_cured=True)
def bad_limits(checkup):
    """The file was edited while the members ran."""
    path = limit(checkup, "/a/ 100")
    path.write_text("/a/ 1k\n")
    await_finding(checkup, "key-limits-file")
    checkup.after["Repair the file"] = lambda: path.write_text("/a/ 1000\n")


@incident('Only m-1 has the rule "/a/ 100"', rule="key-limits-differ", layouts=("http-port",), is_cured=True)
def limits_on_one_member(checkup):
    """The flag was added to one member only."""
    (path := checkup.stage.root / "key-limits").write_text("/a/ 100\n")
    checkup.restart(checkup.machines[1], f"--key-limits={path}")
    checkup.after["Give all members"] = lambda: limit(checkup, "/a/ 100")


@incident(f"under {REPORTS}, which has no key limit", rule="runaway-kind", layouts=("http-port",))
def runaway_kind(checkup):
    """A controller creates reports without end. The suggested line must stop it, and no other kind."""
    names, has_stopped = (f"{REPORTS}shop/{number}" for number in itertools.count()), threading.Event()
    create(checkup, ["/registry/health", "/registry/endpointslices/a/b", "/registry/example.com/orders/a"])
    for _ in range(110):
        create(checkup, itertools.islice(names, 100))

    def flood():
        while not has_stopped.wait(0.1):
            create(checkup, itertools.islice(names, 10))

    (controller := threading.Thread(target=flood, daemon=True)).start()

    def follow():
        step = await_finding(checkup, "runaway-kind")["next"][1]["text"]
        has_stopped.set()
        controller.join()
        limit(checkup, re.search('the line "(.*)"', step)[1])
        need(until(lambda: "too many keys" in create(checkup, itertools.islice(names, 100))), "stop the flood")
        need("succeeded" in create(checkup, ["/registry/example.com/orders/b"]), "create another kind")

    checkup.applies, checkup.after["put the line"] = "put the line", follow
