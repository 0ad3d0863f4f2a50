"""Runs in the machine, and carries out the scripts that arrive on its serial port."""
import json
import subprocess
import tempfile

ENVIRONMENT = {"PATH": "/mnt/bin:/usr/sbin:/usr/bin", "HOME": "/root", "KUBECONFIG": "/etc/kubernetes/admin.conf",
               "GOGC": "400"}

with open("/dev/virtio-ports/agent", "r+b", buffering=0) as port:
    def send(value):
        data = json.dumps(value).encode() + b"\n"
        while data:
            data = data[port.write(data):]

    # The node's address is on its loopback device.
    subprocess.run(["ip", "address", "replace", "192.0.2.1/32", "dev", "lo"], check=True)
    send("ready")
    request = b""
    while more := port.read(1 << 16):
        if not (request := request + more).endswith(b"\n"):
            continue
        (script, seconds), request = json.loads(request), b""
        with tempfile.TemporaryFile(dir="/run") as output:
            code = subprocess.call(["timeout", "-k", "5", str(seconds), "bash", "-eo", "pipefail", "-c", script],
                                   stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd="/root", env=ENVIRONMENT)
            output.seek(0)
            send([code, output.read().decode(errors="replace")])
