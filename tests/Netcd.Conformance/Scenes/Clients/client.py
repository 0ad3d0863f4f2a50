"""python-etcd3, which makes the calls given on standard input. ScriptClient.cs describes the lines.

usage: client.py ENDPOINT,... CA-FILE PASSWORD CALL-SECONDS
"""
import contextlib
import json
import sys
import threading
import time

import etcd3
import grpc

ERRORS = (etcd3.exceptions.Etcd3Exception, grpc.RpcError)

endpoints, ca_file, password, call_seconds = sys.argv[1:]

# The library knows one endpoint, but gRPC takes a list. Without the wait, the thread of the watches spins in an outage.
addresses = ",".join(endpoint.split("//")[1] for endpoint in endpoints.split(","))
host, port = (addresses if ca_file else f"ipv4:{addresses}").rsplit(":", 1)
service = {"loadBalancingPolicy": "round_robin",
           "methodConfig": [{"name": [{"service": "etcdserverpb.Watch"}], "waitForReady": True}]}
client = etcd3.client(host, port, ca_cert=ca_file or None, timeout=int(call_seconds), password=password or None,
                      user="root" if password else None, grpc_options=[("grpc.service_config", json.dumps(service))])

# gRPC refuses these without TLS. The library sends the token as metadata too.
client.call_credentials = client.watcher._credentials = None


def say(*fields):
    print("\t".join(" ".join(str(field).split()) for field in fields) + "\n", end="", flush=True)


def in_background(work, *arguments):
    threading.Thread(target=work, args=arguments, daemon=True).start()


def renew(held, seconds):
    """The library leaves this to the application."""
    pause = seconds / 3
    while True:
        time.sleep(pause)
        pause = 0.5
        with contextlib.suppress(*ERRORS):
            held.refresh()
            pause = seconds / 3


def put(_, key, value):
    client.put(key, value)
    return ""


def get(_, key):
    return (client.get(key)[0] or b"").decode()


def lease(_, key, seconds):
    held = client.lease(int(seconds))
    client.put(key, "held", lease=held)
    in_background(renew, held, int(seconds))
    return key


def lock(_, name, seconds):
    held = client.lock(name, ttl=int(seconds))
    assert held.acquire()
    in_background(renew, held, int(seconds))
    return held.key


def watch(number, prefix, revision):
    events, _ = client.watch_prefix(prefix, start_revision=int(revision))
    for event in events:
        say("event", number, event.key.decode(), event.mod_revision)
    return ""


def call(name, number, *fields):
    calls = {"put": put, "get": get, "lease": lease, "lock": lock, "watch": watch}
    try:
        say("done", number, calls[name](number, *fields))
    except Exception as problem:  # noqa: BLE001 - the caller must get an answer, whatever the library raises
        say("failed", number, problem.details() if isinstance(problem, grpc.RpcError) else repr(problem))


for line in sys.stdin:
    in_background(call, *line.rstrip("\n").split("\t"))
