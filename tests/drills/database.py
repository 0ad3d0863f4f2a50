"""Changes values in the database of a stopped member. docs/formats/checksums.md and backend.md have the bytes."""
import pathlib
import struct
import sys

PAGE = 4096
MASK = (1 << 64) - 1


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def mix(value):
    value &= MASK
    value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9 & MASK
    value = (value ^ value >> 27) * 0x94D049BB133111EB & MASK
    return value ^ value >> 31


def entries(content, at):
    """Yields the key and the value of each entry below the page at an offset, and the value's offset."""
    flags, count = struct.unpack_from("<HH", content, at + 8)
    for element in range(at + 16, at + 16 + 16 * count, 16):
        if flags & 1:
            yield from entries(content, struct.unpack_from("<Q", content, element + 8)[0] * PAGE)
        else:
            _, distance, key_bytes, value_bytes = struct.unpack_from("<IIII", content, element)
            value = element + distance + key_bytes
            yield content[element + distance:value], content[value:value + value_bytes], value


def as_from_etcd(content):
    """Erases netcd's stamps, and with them its checksums."""
    return b"".join(content[at:at + 80].ljust(PAGE, b"\0") for at in (0, PAGE)) + content[2 * PAGE:]


def diverge(content, old, new):
    """Replaces text in values, and corrects netcd's checksums: the member has computed a wrong result, as in a bug."""
    changed = bytearray(content.replace(old, new))
    meta = max(0, PAGE, key=lambda at: struct.unpack_from("<Q", content, at + 64))
    if content[meta + 80:meta + 84] != b"ncs\x02":
        return changed
    buckets = entries(content, struct.unpack_from("<Q", content, meta + 32)[0] * PAGE)
    start = next(struct.unpack_from("<Q", value)[0] * PAGE or at + 16 for name, value, at in buckets if name == b"key")
    plain, weighted = struct.unpack_from("<QQ", content, meta + 112)
    for key, value, _ in entries(content, start):
        if old in value:
            main, sub = struct.unpack_from(">QxQ", key)
            difference = crc32c(value.replace(old, new)) - crc32c(value)
            plain += difference
            weighted += difference * (mix(mix(main) + 2 * sub) | 1)
    struct.pack_into("<QQ", changed, meta + 112, plain & MASK, weighted & MASK)
    changed[meta + 176] = 2  # Confirmed, so that the start does not compare it.
    end = meta + 184 + 8 * struct.unpack_from("<I", content, meta + 108)[0]
    struct.pack_into("<I", changed, meta + 84, crc32c(changed[meta + 16:meta + 84] + changed[meta + 88:end]))
    return changed


if __name__ == "__main__":
    path = pathlib.Path(sys.argv[1])
    path.write_bytes(diverge(path.read_bytes(), sys.argv[2].encode(), sys.argv[3].encode()))
