"""The checks of PythonTurnsTest: threads share what the servers grant, and locks share their leases."""

import asyncio
import contextlib
import http.server
import json
import os
import sys
import threading
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from quorate_client import LockTimeoutError, Quorate

SERVER = os.environ["QUORATE_CONNECT"].split(",")[0]
NEW_FIELDS = {"tokens", "reuse", "keepLease"}


def post(endpoint, fields):
    try:
        with urllib.request.urlopen(f"http://{SERVER}{endpoint}", json.dumps(fields).encode()) as response:
            return 200, json.load(response)
    except urllib.error.HTTPError as error:
        return error.code, json.load(error)


@contextlib.contextmanager
def proxied(unknown=frozenset()):
    """Yields a client and its exchanges. Its server refuses the unknown fields, and makes each turn last long."""
    exchanges = []

    class Proxy(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            fields = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            if found := unknown & fields.keys():
                detail = f"Expected one of [path] in the request, found '{min(found)}'."
                status, body = 400, {"code": "invalid-request", "detail": detail}
            else:
                status, body = post(self.path, fields)
            if "turn" in body:
                body["turn"]["millis"] = 60_000
            exchanges.append((self.path.removeprefix("/v1/"), fields, body))
            with contextlib.suppress(OSError):
                self.send_response(status)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        with Quorate(f"127.0.0.1:{proxy.server_address[1]}") as client:
            yield client, exchanges
        proxy.shutdown()


def count(exchanges, endpoint):
    return sum(each[0] == endpoint for each in exchanges)


def compete(clients, path, work, threads=8, rounds=10):
    """Returns the grants in their order, after it has checked their exclusion and their tokens."""
    grants, inside = [], threading.Lock()

    def run(client):
        for _ in range(rounds):
            with client.lock(path) as grant:
                assert inside.acquire(blocking=False), "Two threads hold the lock."
                try:
                    work(grant, grants)
                    grants.append(grant)
                finally:
                    inside.release()

    with ThreadPoolExecutor(threads * len(clients)) as pool:
        list(pool.map(run, clients * threads))
    tokens = [each.fencing_token for each in grants]
    assert tokens == sorted(set(tokens)), tokens
    return grants


def passes(guard, path):
    status, body = post("/v1/znodes/set", {"path": path + "-guarded", "value": "", "guard": guard})
    assert status == 200 or body["code"] == "grant-lost", body
    return status == 200


def threads_of_two_clients_share_requests_with_growing_tokens(path):
    with proxied() as (ann, of_ann), proxied() as (bob, of_bob):
        grants = compete([ann, bob], path, lambda *_: None)
    assert count(of_ann + of_bob, "locks/acquire") < len(grants)


def guard_passes_only_during_its_own_grant(path):
    guards = {}
    post("/v1/znodes/create", {"path": path + "-guarded", "value": ""})

    def work(grant, earlier):
        if earlier:
            assert not passes(guards.get(earlier[-1]) or earlier[-1].guard, path)
        if len(earlier) % 3 == 2:
            guards[grant] = grant.guard
            assert passes(guards[grant], path)

    with proxied() as (client, exchanges):
        grants = compete([client], path, work)
    assert count(exchanges, "locks/acquire") < len(grants)


def guard_of_a_forked_child_ends_with_the_grant(path):
    guards = []

    def work(grant, _):
        assert not guards or not passes(guards[-1], path)
        reader, writer = os.pipe()
        if not (child := os.fork()):
            os.write(writer, json.dumps(grant.guard).encode())
            os._exit(0)
        os.waitpid(child, 0)
        guards.append(json.loads(os.read(reader, 1000)))
        assert passes(guards[-1], path)

    post("/v1/znodes/create", {"path": path + "-guarded", "value": ""})
    with proxied() as (client, _):
        compete([client], path, work, threads=4, rounds=2)


def waiters_that_give_up_leave_no_turn_behind(path):
    async def use(client, number):
        with contextlib.suppress(LockTimeoutError):
            async with client.lock(path, timeout=number % 40 / 1000):
                pass

    async def main(client):
        for _ in range(5):
            await asyncio.gather(*(use(client, number) for number in range(120)))

    with proxied() as (client, _):
        asyncio.run(main(client))
        with client.lock(path, timeout=5):
            pass


def locks_share_leases_and_the_end_revokes_them(path):
    with proxied() as (client, exchanges):
        for number in range(30):
            with client.lock(path, key=str(number)):
                pass
    assert count(exchanges, "leases/create") < 30
    for lease in {fields["lease"] for _, fields, _ in exchanges if "lease" in fields}:
        assert post("/v1/leases/revoke", {"lease": lease}) == (200, {"ended": False})


def older_server_costs_only_time(path):
    for unknown in (NEW_FIELDS, {"tokens"}, {"reuse"}):
        with proxied(unknown) as (client, exchanges):
            compete([client], path, lambda *_: None, threads=4, rounds=5)
        assert any(body.get("code") == "invalid-request" for _, _, body in exchanges), unknown


globals()[sys.argv[1]](f"/{sys.argv[1]}")
print("passed")
