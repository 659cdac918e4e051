import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, ClassVar, Generic, TypeVar

from . import _arguments as check

T = TypeVar("T")


@dataclass(frozen=True)
class Codec(Generic[T]):
    """Converts the values of a queue, as in `Codec(Mail.model_dump_json, Mail.model_validate_json)`.

    A text from `encode` is stored as UTF-8. If `decode` raises an exception, the item becomes a dead letter at once.
    """

    encode: Callable[[T], bytes | str]
    decode: Callable[[bytes], T]

    JSON: ClassVar["Codec[Any]"]
    """Fits a Java class or record."""
    TEXT: ClassVar["Codec[str]"]
    """Fits Java's `String`."""
    BYTES: ClassVar["Codec[bytes]"]

    def __post_init__(self) -> None:
        check.function("encode", self.encode)
        check.function("decode", self.decode)


Codec.JSON = Codec(lambda it: json.dumps(it, allow_nan=False, ensure_ascii=False, separators=(",", ":")), json.loads)
Codec.TEXT = Codec(str.encode, bytes.decode)
Codec.BYTES = Codec(lambda it: memoryview(it).tobytes(), bytes)
