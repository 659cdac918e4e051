import signal
import sys

from quorate_client import Grant, Quorate


def export(term: Grant) -> None:
    while not term.wait(0.2):  # True when the term is lost or should end
        print(f"exporting with token {term.fencing_token}", flush=True)


with Quorate(name=sys.argv[1]).election("/leaders/export", export):
    signal.pause()  # your server runs here
