"""The description of a benchmark and its options, from which bench/run makes the list and the help."""
import argparse
import math
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple


def count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is not a whole number of at least 1")
    return int(text)


def amount(text: str) -> float:
    if not 0 < float(text) < math.inf:
        raise argparse.ArgumentTypeError(f"{text} is not a positive number")
    return float(text)


def program(text: str) -> Path:
    if not Path(text).is_file():
        raise argparse.ArgumentTypeError(f"{text} is not a program")
    return Path(text).absolute()


class Option(NamedTuple):
    """An option whose default is False takes no value."""

    flag: str
    default: object
    help: str
    parse: Callable[[str], object] = count
    choices: tuple[str, ...] | None = None

    def add_to(self, parser: argparse.ArgumentParser) -> None:
        if self.default is False:
            parser.add_argument(self.flag, action="store_true", help=self.help)
        else:
            text = f"{self.help} (default: {self.default})" if self.default else self.help
            parser.add_argument(self.flag, default=self.default, help=text, type=self.parse, choices=self.choices)


class Benchmark(NamedTuple):
    """The summary completes "Measures ...". The function returns whether the benchmark has passed."""

    name: str
    summary: str
    needs: str
    method: str | None  # A docstring has this type.
    options: list[Option]
    run: Callable[[argparse.Namespace], bool]


GO = Option("--go", None, "path of Go's etcd, instead of the one in NETCD_PEERS", program)
NO_GO = Option("--no-go", False, "leave out Go etcd")
BEFORE = Option("--before", None, "path of an older netcd server, which is measured too", program)
