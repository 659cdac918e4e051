"""Logs in with kazoo once for each line on standard input, and prints the result.

kazoo_login.py HOSTS

A line is SCHEME CREDENTIAL. The scheme "sasl" stands for DIGEST-MD5.
"""
import sys
import threading

from kazoo.client import KazooClient, KeeperState
from kazoo.security import CREATOR_ALL_ACL


def log_in(scheme, credential):
    if scheme == "sasl":
        user, password = credential.split(":")
        login = {"sasl_options": {"mechanism": "DIGEST-MD5", "username": user, "password": password}}
    else:
        login = {"auth_data": [(scheme, credential)]}
    client = KazooClient(hosts=sys.argv[1], timeout=20.0, **login)
    refused = threading.Event()
    client.add_listener(lambda state: client.client_state == KeeperState.AUTH_FAILED and refused.set())
    connected = threading.Event()
    client.add_listener(lambda state: connected.set())
    client.start_async()
    connected.wait(10)
    try:
        path = client.create("/by-kazoo-", acl=CREATOR_ALL_ACL, sequence=True)
        return sorted(acl.id.id for acl in client.get_acls(path)[0] if acl.id.scheme == "user")
    except Exception as error:
        return "AUTH_FAILED" if refused.wait(10) else repr(error)
    finally:
        client.stop()


for line in sys.stdin:
    print("RESULT", log_in(*line.split()), flush=True)
