import json
import re
from collections.abc import Callable, Iterable
from pathlib import Path

import yaml
from jwcrypto import jwe, jwk

from ._errors import UnreadableError
from ._settings import File

_ENCRYPTED = re.compile(r"jwe~[\w.~-]{8,}|^\{cipher}\S*|\{cipher}(?:\{\w+:[^{}]*}){0,4}[A-Za-z0-9+/=]{32,}", re.ASCII)
_JSON_START = re.compile(r'\s*(?:\[[\[\s]*)?\{\s*"|\s*\[[\[\s]*"|\s*"[^"\\\s]*"\s*$')


class Secrets:
    """Decrypts the values of "quorate config encrypt" within a document."""

    def __init__(self, files: Iterable[File]) -> None:
        self._keys = [_read_key(Path(file)) for file in files]
        self._has_decrypted = False

    def describe(self, error: Exception) -> str:
        """Returns a reason for the log. Parsers quote their input, which can be a secret."""
        kind, text = type(error).__name__, str(error).encode(errors="replace").decode()
        if self._has_decrypted and not isinstance(error, UnreadableError):
            return f"{kind}. Its message is hidden, because the configuration contains a secret."
        if isinstance(error, KeyError):
            text = f"{kind}: {text}"  # Its message is only the key.
        return text if text.strip() else kind

    def reveal(self, path: str, text: str) -> str:
        # In a large document, the pattern alone would take longer than the delivery.
        if ("jwe~" not in text and "{cipher}" not in text) or not _ENCRYPTED.search(text):
            return text
        if _ENCRYPTED.fullmatch(text.strip()):
            return self._decrypt(path, text.strip())

        def replace(part: str, escape: Callable[[str], str] = str) -> str:
            return _ENCRYPTED.sub(lambda found: escape(self._decrypt(path, found[0])), part)

        extension = path.lower().rpartition(".")[2]
        if extension in ("yml", "yaml"):
            for token in reversed(list(yaml.scan(text))):
                if isinstance(token, yaml.ScalarToken) and _ENCRYPTED.search(token.value):
                    start = token.start_mark.index
                    end = start + len(text[start : token.end_mark.index].rstrip())
                    whole = token.value.strip() if _ENCRYPTED.fullmatch(token.value.strip()) else token.value
                    quoted = yaml.safe_dump(replace(whole), default_style='"', width=1 << 30).strip()
                    text = text[:start] + quoted + text[end:]
            return text
        if extension == "properties":
            return re.sub(r"(?m)^(?![ \t]*[#!]).+", lambda line: replace(line[0], _escape), text)
        is_json = extension == "json" or (extension != "txt" and _JSON_START.match(text))
        return replace(text, _escape if is_json else str)

    def _decrypt(self, path: str, value: str) -> str:
        if not value.startswith("jwe~"):
            raise UnreadableError(f"{path} has a {{cipher}} value. Convert it with quorate config reencrypt.")
        for part in value.split("~")[1:]:
            for key in self._keys:
                try:
                    message = jwe.JWE(algs=["ECDH-ES", "A256GCM"])
                    message.deserialize(part)
                    if "zip" in message.jose_header:  # A compressed message could fill the memory.
                        continue
                    message.decrypt(key)
                except Exception:
                    continue  # Another part can be meant for this key.
                self._has_decrypted = True
                return str(message.plaintext, "utf-8")
        raise UnreadableError(f"{path} has a secret that is damaged, or that none of the secret_keys can decrypt.")


def _escape(secret: str) -> str:
    """Uses only the escapes that JSON and properties share."""
    units = secret.encode("utf-16-be").hex(" ", 2).split()
    return "".join(c if "!" <= (c := chr(int(unit, 16))) <= "~" and c not in '"\\' else f"\\u{unit}" for unit in units)


def _read_key(file: Path) -> jwk.JWK:
    text = file.read_text()
    try:
        key = jwk.JWK(**json.loads(text))
    except Exception:  # Its message can quote the key.
        key = None
    if key is None or not key.has_private:
        raise ValueError(f"Expected the private key from quorate config keygen in {file}.")
    return key
