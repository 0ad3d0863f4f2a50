"""Lists the .NET assemblies that were compiled into a native program.

The compiler leaves a record for each of them in the program's reflection metadata. Records refer to each other by
their offset from the signature. Upstream: Internal/Metadata/NativeFormat in dotnet/runtime, as of .NET 10.
"""
import re
from collections import namedtuple

SIGNATURE = (0xDEADDFFD).to_bytes(4, "little")
# A reference that may point to several kinds of records has the kind in its lowest bits.
KIND_BITS = 7

# `module_id` identifies the compiled file. `release` is the version of its package, or None: the compiler keeps the
# attribute with that version only in programs that read such attributes.
Assembly = namedtuple("Assembly", "name version module_id release")


class Record:
    """Reads the fields of one record in their order."""

    def __init__(self, metadata, offset):
        self.metadata, self.offset = metadata, offset

    def take(self, count):
        if self.offset + count > len(self.metadata):
            raise ValueError("a record ends outside the file")
        self.offset += count
        return bytes(self.metadata[self.offset - count:self.offset])

    def number(self):
        """Each 1 in the lowest bits of the first byte announces one more byte."""
        first = self.take(1)
        for more in range(4):
            if not first[0] >> more & 1:
                return int.from_bytes(first + self.take(more), "little") >> more + 1
        return int.from_bytes(self.take(4), "little")

    def skip(self, fields):
        for _ in range(fields):
            self.number()
        return self

    def follow(self, kind_bits=0):
        return Record(self.metadata, self.number() >> kind_bits)

    def follow_each(self, kind_bits=0):
        return (self.follow(kind_bits) for _ in range(self.number()))

    def text(self):
        return self.take(self.number()).decode()


def read_assembly(record):
    name = record.skip(1).follow().text()  # After the flags.
    record.skip(1)  # The hash algorithm.
    version = ".".join(str(record.number()) for _ in range(4))
    record.take(record.number())  # The public key.
    record.skip(4)  # The culture, the root namespace, the entry point and the module's type.
    release = None
    for attribute in record.follow_each():
        attribute_type = attribute.follow(KIND_BITS).skip(1).follow()  # The type that declares the constructor.
        # The name follows the flags, the base type and the namespace.
        if attribute_type.skip(3).follow().text() == "AssemblyInformationalVersionAttribute":
            release = next(attribute.follow_each(KIND_BITS)).text()
    record.skip(1)  # The module's name.
    return Assembly(name, version, record.take(record.number()), release)


def runtime_version(content):
    """Returns the version of .NET in a native program, and None for other programs."""
    match = re.search(rb"\.NET: ilc (\d+\.\d+\.\d+)", content)
    return match and match[1].decode()


def assemblies(content):
    for match in re.finditer(re.escape(SIGNATURE), content):
        header = Record(memoryview(content)[match.start():], len(SIGNATURE))
        try:
            found = [read_assembly(record) for record in header.follow_each()]
        except ValueError:
            continue  # The code that checks the signature contains it too.
        if any(assembly.name == "System.Private.CoreLib" for assembly in found):
            return found
    raise ValueError("cannot read the metadata of this program; its format may have changed with the .NET SDK")
