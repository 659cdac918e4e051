"""Uses kazoo's locks and its election with their defaults, as lines on standard input tell it.

kazoo_locks.py HOSTS

request RECIPE PATH   queues in the background, and prints GRANTED when it has the lock or leads
release               releases the lock or the leadership
"""
import sys
import threading

from kazoo.client import KazooClient


def request(client, recipe, path, released):
    def hold():
        print("GRANTED", flush=True)
        released.wait()

    if recipe == "Election":
        client.Election(path, "kazoo").run(hold)
    else:
        with getattr(client, recipe)(path, "kazoo"):
            hold()


def main():
    client = KazooClient(hosts=sys.argv[1], timeout=20.0)
    client.start(timeout=20)
    released = threading.Event()
    for line in sys.stdin:
        command, *arguments = line.split()
        if command == "request":
            released = threading.Event()
            threading.Thread(target=request, args=(client, *arguments, released), daemon=True).start()
        else:
            released.set()


main()
