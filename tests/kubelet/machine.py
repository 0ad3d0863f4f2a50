"""A machine under QEMU without a network. Commands and acknowledgements pass through two serial ports."""
import json
import os
import socket
import subprocess
import time


class FaultError(Exception):
    pass


class Machine:
    def __init__(self, system, folder, is_emulated):
        self.uses_kvm = not is_emulated and os.access("/dev/kvm", os.W_OK)
        self.system, self.folder, self.process, self.line, self.boots = system, folder, None, None, 0
        subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", system / "system.img",
                        folder / "disk.qcow2"], check=True)

    def boot(self):
        self.boots += 1
        (self.folder / "agent").unlink(missing_ok=True)
        speed = ["-accel", "kvm", "-cpu", "host"] if self.uses_kvm else [
            "-accel", "tcg,thread=multi,tb-size=1024", "-cpu", "Westmere"]
        self.process = subprocess.Popen(
            ["qemu-system-x86_64", *speed, "-smp", "2", "-m", "3072", "-nic", "none", "-display", "none", "-no-reboot",
             "-kernel", self.system / "vmlinuz", "-initrd", self.system / "initrd.img",
             "-append", "root=/dev/vda rw console=ttyS0 quiet mitigations=off tsc=reliable",
             "-serial", f"file:boot-{self.boots}.log",
             "-drive", "file=disk.qcow2,if=virtio", "-drive", "file=programs.img,if=virtio,format=raw,readonly=on",
             "-device", "virtio-rng-pci", "-device", "virtio-serial",
             "-chardev", "socket,id=agent,path=agent,server=on,wait=off",
             "-device", "virtserialport,chardev=agent,name=agent",
             "-chardev", "file,id=acknowledged,path=acknowledged,append=on",
             "-device", "virtserialport,chardev=acknowledged,name=acknowledged"], cwd=self.folder)
        self.line, deadline = socket.socket(socket.AF_UNIX), time.monotonic() + 30
        while self.line.connect_ex(str(self.folder / "agent")) != 0:
            if time.monotonic() > deadline:
                raise FaultError("QEMU has not started")
            time.sleep(0.1)
        self.receive(300)

    def kill(self):
        """As in a power cut, all that the machine has not handed to its disk is lost."""
        if self.process:
            self.process.kill()
            self.process.wait(60)
            self.line.close()

    def receive(self, seconds):
        self.line.settimeout(seconds)
        text = b""
        while not text.endswith(b"\n"):
            if not (more := self.line.recv(1 << 16)):
                raise FaultError("the machine has stopped")
            text += more
        return json.loads(text)

    def attempt(self, script, seconds=180):
        """Runs a script as root until a command fails. Returns its exit code, and all that it printed."""
        self.line.sendall(json.dumps([script, seconds]).encode() + b"\n")
        code, text = self.receive(seconds + 60)
        with open(self.folder / "commands.log", "a") as log:
            print(f"{time.strftime('%T')} $ {script[:2000]}\n{text[-20000:]}exit {code}", file=log)
        return code, text

    def run(self, script, seconds=180):
        code, text = self.attempt(script, seconds)
        if code != 0:
            raise FaultError(f"exit {code} from: {script[:500]}\n{text[-3000:]}")
        return text

    def until(self, script, seconds=600):
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and self.attempt(script)[0] != 0:
            time.sleep(5)
        if time.monotonic() >= deadline:
            self.run(script)

    def acknowledged(self):
        """The lines that the writers have sent whole. A kill may cut one short."""
        lines = (self.folder / "acknowledged").read_text().split("\n")
        return [line.removesuffix(".") for line in lines if line.endswith(".")]
