"""Holds an ext4 on a loop device, and makes that device fail. See FailingDisk.cs.

usage: unshare --mount failing-disk.py IMAGE FOLDER OPTIONS
It reads one command a line, and answers each with "ready". The mount and the device end with this process.
"""
import fcntl
import os
import struct
import subprocess
import sys

IMAGE, FOLDER, OPTIONS = sys.argv[1:]
BLOCK, BLOCKS = 4096, 98304
FIBMAP, LOOP_SET_STATUS64, LOOP_GET_STATUS64, SIZE_LIMIT = 1, 0x4C04, 0x4C05, 32


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def mount():
    run("mount", "-t", "ext4", "-o", f"loop,{OPTIONS}", IMAGE, "/mnt")
    os.chdir("/mnt")


def unmount():
    os.chdir("/")
    run("umount", "/mnt")


def block_of(path, offset):
    with open(f"{FOLDER}/{path}", "rb") as file:
        os.fsync(file.fileno())
        return struct.unpack("i", fcntl.ioctl(file, FIBMAP, struct.pack("i", offset // BLOCK)))[0]


def end_at(block):
    """All reads and writes fail from this block on; none for 0."""
    with open(run("findmnt", "-n", "-o", "SOURCE", "/mnt").splitlines()[-1], "rb") as device:
        status = bytearray(232)
        fcntl.ioctl(device, LOOP_GET_STATUS64, status)
        struct.pack_into("Q", status, SIZE_LIMIT, block * BLOCK)
        fcntl.ioctl(device, LOOP_SET_STATUS64, status)


def move_to_end(path, offset):
    block = block_of(path, offset)
    unmount()
    with open(IMAGE, "r+b") as image:
        os.pwrite(image.fileno(), os.pread(image.fileno(), BLOCK, block * BLOCK), (BLOCKS - 1) * BLOCK)
    request = f"bmap /{FOLDER}/{path} {offset // BLOCK} {BLOCKS - 1}"
    subprocess.run(["debugfs", "-w", "-R", request, IMAGE], check=True, capture_output=True)

    # That corrects the maps and counts of free blocks. ext4 allocates nothing in a group where they disagree.
    checked = subprocess.run(["e2fsck", "-fy", IMAGE], check=False, capture_output=True)
    assert checked.returncode == 1, checked
    mount()


def flip(path, offset):
    at = block_of(path, offset) * BLOCK + offset % BLOCK
    with open(IMAGE, "r+b") as image:
        os.pwrite(image.fileno(), bytes([os.pread(image.fileno(), 1, at)[0] ^ 8]), at)


def fail_from(path, offset):
    run("sync", "--file-system", "/mnt")
    end_at(block_of(path, offset))


COMMANDS = {
    "move-to-end": move_to_end,
    "flip": flip,
    "fail-from": fail_from,
    "fail-end": lambda: end_at(BLOCKS - 1),
    "recover": lambda: end_at(0),
    "reboot": lambda: (unmount(), mount()),
}

with open(IMAGE, "xb") as new:
    new.truncate(BLOCK * BLOCKS)

# The journal lies in front of the files, so it keeps working.
run("mkfs.ext4", "-q", "-b", str(BLOCK), "-J", "size=16,location=200", IMAGE)
mount()
os.mkdir(FOLDER)
print("ready", flush=True)
for line in sys.stdin:
    name, *place = line.split()
    COMMANDS[name](*([place[0], int(place[1])] if place else []))
    print("ready", flush=True)
