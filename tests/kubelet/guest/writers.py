"""Runs in the machine. Writes keys to etcd and config maps to the API server, and reports each acknowledged one.

usage: writers.py PREFIX
"""
import base64
import http.client
import itertools
import json
import ssl
import sys
import threading
import time

PKI = "/etc/kubernetes/pki"


def key(name):
    text = base64.b64encode(f"/written/{name}".encode()).decode()
    return "/v3/kv/put", {"key": text, "value": text}


def config_map(name):
    return "/api/v1/namespaces/default/configmaps", {"metadata": {"name": name}, "data": {"name": name}}


def write(report, kind, number, port, authority, pair, pause):
    context = ssl.create_default_context(cafile=f"{PKI}/{authority}")
    context.load_cert_chain(f"{PKI}/{pair}.crt", f"{PKI}/{pair}.key")
    connection = http.client.HTTPSConnection("192.0.2.1", port, context=context, timeout=30)
    for count in itertools.count():
        name = f"{sys.argv[1]}-{number}-{count}"
        path, body = kind(name)
        try:
            connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            answer.read()
            if answer.status in (200, 201):
                report.write(f"\n{kind.__name__} {name}.\n".encode())
            time.sleep(pause)
        except (OSError, http.client.HTTPException):
            connection.close()
            time.sleep(1)


with open("/dev/virtio-ports/acknowledged", "wb", buffering=0) as acknowledged:
    for one in range(2):
        threading.Thread(
            target=write, args=(acknowledged, key, one, 2379, "etcd/ca.crt", "apiserver-etcd-client", 0.1)).start()
    write(acknowledged, config_map, 0, 6443, "ca.crt", "writer", 1)
