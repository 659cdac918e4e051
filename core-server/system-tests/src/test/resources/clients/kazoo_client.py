"""An application built on kazoo, told what to do in lines, and answering in lines.

kazoo_client.py HOSTS job            one day of an application; stops in the middle until it is told to go on
kazoo_client.py HOSTS job DIR USER PASSWORD   the same with the certificates in DIR, and with SASL
kazoo_client.py HOSTS lock PATH DIR  takes the lock once for each line, and leaves a file in DIR meanwhile
"""
import os
import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError
from kazoo.security import CREATOR_ALL_ACL


def say(text):
    print(text, flush=True)


def expect(what, found, wanted):
    if found != wanted:
        raise AssertionError("%s: expected %r, found %r" % (what, wanted, found))


def job(client):
    session = client.client_id[0]
    client.ensure_path("/kazoo/config")
    client.set("/kazoo/config", b"1")
    seen = []
    changed = threading.Event()

    @client.DataWatch("/kazoo/config")
    def on_config(data, stat):
        seen.append(data)
        if data == b"3":
            changed.set()

    children = []
    full = threading.Event()

    @client.ChildrenWatch("/kazoo")
    def on_children(names):
        children[:] = names
        if "late" in names:
            full.set()

    try:
        client.set("/kazoo/config", b"x", version=17)
        raise AssertionError("a write with a wrong version was taken")
    except BadVersionError:
        client.set("/kazoo/config", b"2", version=1)

    transaction = client.transaction()
    transaction.create("/kazoo/a", b"a")
    transaction.check("/kazoo/config", version=17)
    failed = transaction.commit()
    expect("failed transaction", [type(each).__name__ for each in failed], ["RolledBackError", "BadVersionError"])
    expect("after it", client.exists("/kazoo/a"), None)

    party = client.Party("/kazoo/party", "me")
    party.join()
    counter = client.Counter("/kazoo/counter")
    counter += 5
    queue = client.Queue("/kazoo/queue")
    queue.put(b"first")
    queue.put(b"second")
    lock = client.Lock("/kazoo/lock", "me")
    lock.acquire(timeout=10)
    say("READY")
    sys.stdin.readline()  # meanwhile the leader is killed

    client.retry(client.set, "/kazoo/config", b"3")
    if not changed.wait(10):
        raise AssertionError("no watch told of the change, only of %r" % seen)
    client.retry(client.create, "/kazoo/late", b"", ephemeral=True)
    if not full.wait(10):
        raise AssertionError("no watch told of the child, only of %r" % children)
    expect("session", client.client_id[0], session)
    expect("lock", client.retry(lock.contenders), ["me"])
    expect("party", client.retry(lambda: list(party)), ["me"])
    counter += 2
    expect("counter", counter.value, 7)
    expect("queue", [client.retry(queue.get), client.retry(queue.get)], [b"first", b"second"])
    lock.release()
    say("DONE")


def take_locks(client, path, directory):
    # Curator's requests end in this. Quorate needs no option.
    lock = client.Lock(path, "kazoo", extra_lock_patterns=["lock-"])
    inside = os.path.join(directory, "inside")
    say("READY")
    for _ in sys.stdin:
        with lock:
            os.close(os.open(inside, os.O_CREAT | os.O_EXCL))  # fails if anybody else is inside
            for _ in range(5):
                client.get_children(path)  # some work
            os.remove(inside)
        say("DONE")


def security(files, user, password):
    return dict(
        use_ssl=True,
        ca=os.path.join(files, "ca.crt"),
        certfile=os.path.join(files, "tls.crt"),
        keyfile=os.path.join(files, "tls.key"),
        sasl_options={"mechanism": "DIGEST-MD5", "username": user, "password": password},
        default_acl=CREATOR_ALL_ACL,
    )


def main():
    secure = sys.argv[2] == "job" and len(sys.argv) > 3
    client = KazooClient(hosts=sys.argv[1], timeout=5.0, **(security(*sys.argv[3:]) if secure else {}))
    client.start(timeout=20)
    if sys.argv[2] == "job":
        job(client)
    else:
        take_locks(client, *sys.argv[3:])
    client.stop()
    client.close()


main()
