"""A client for Quorate's HTTP API. Threads can share it."""
import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import ssl
import sys
import threading
import time
import urllib.parse
import uuid


class Problem(Exception):
    """A request has failed. After a temporary problem, you can start over."""

    def __init__(self, code, detail):
        super().__init__(f"{code}: {detail}")
        self.code = code
        self.temporary = code in ("unavailable", "grant-lost", "lease-ended")


class Quorate:
    def __init__(self, ttl_millis=10_000):
        self.ttl_millis = ttl_millis
        self._servers = os.environ.get("QUORATE_CONNECT", "127.0.0.1:2181").split(",")
        self._token_file = os.environ.get("QUORATE_TOKEN_FILE")
        ca_file = os.environ.get("QUORATE_TLS")
        self._tls = ssl.create_default_context(cafile=ca_file) if ca_file else None
        self._current = 0

    def call(self, endpoint, body=None, timeout=30, wait=0):
        """Sends a POST, or a GET without a body. Tries the servers in turn for wait + timeout seconds."""
        headers = {"Content-Type": "application/json"}
        if body and endpoint.startswith(("/v1/config/", "/v1/znodes/")):
            headers["Idempotency-Key"] = str(uuid.uuid4())  # all copies have this key, so the write happens once
        if self._token_file:
            headers["Authorization"] = "Bearer " + pathlib.Path(self._token_file).read_text().strip()
        end, failure = time.monotonic() + wait + timeout, "no time was left"
        while (sent := time.monotonic()) < end:
            server = self._servers[index := self._current]
            limit = min(wait + min(2, timeout / 3), end - sent)
            try:
                status, text = self._send(server, endpoint, body, headers, limit)
            except (OSError, http.client.HTTPException) as error:
                status, text = 503, str(error)
            if status not in (502, 503, 504):
                answer = json.loads(text)
                if status != 200:
                    raise Problem(answer["code"], answer["detail"])
                if "safeForMillis" in answer:
                    answer["safeUntil"] = sent + answer["safeForMillis"] / 1000
                return answer
            self._current, failure = (index + 1) % len(self._servers), f"{server}: {text}"
            time.sleep(0.05)
        raise Problem("unavailable", f"No server has completed {endpoint}. The last failure was {failure}")

    def _send(self, server, endpoint, body, headers, timeout):
        if self._tls:
            connection = http.client.HTTPSConnection(server, timeout=timeout, context=self._tls)
        else:
            connection = http.client.HTTPConnection(server, timeout=timeout)
        with contextlib.closing(connection):
            data = None if body is None else json.dumps(body)
            connection.request("GET" if body is None else "POST", endpoint, data, headers)
            response = connection.getresponse()
            return response.status, response.read().decode()

    def get(self, endpoint, **query):
        """Returns a state. A missing znode is a state with the revision "0"."""
        try:
            return self.call(f"{endpoint}?{urllib.parse.urlencode(query)}", wait=query.get("waitMillis", 0) / 1000)
        except Problem as problem:
            if problem.code != "not-found":
                raise
            return {"revision": "0", "exists": False}

    def follow(self, endpoint, **query):
        """Yields the present state and then each new one. It resumes after an outage."""
        while True:
            try:
                state = self.get(endpoint, **query)
            except Problem as problem:
                if not problem.temporary:
                    raise
                print(problem, file=sys.stderr)
                continue
            if state["revision"] != query.get("after"):
                query.update(after=state["revision"], waitMillis=10_000)
                yield state

    @contextlib.contextmanager
    def lease(self, name, timeout=30):
        """Creates a lease. The end of the block revokes it, with its lock or instance."""
        lease = self.call("/v1/leases/create", {"name": name, "ttlMillis": self.ttl_millis}, timeout)
        try:
            yield lease
        finally:
            with contextlib.suppress(Problem):  # the lease also ends by itself
                self.call("/v1/leases/revoke", {"lease": lease["lease"]}, timeout=lease["ttlMillis"] / 3000)

    @contextlib.contextmanager
    def hold(self, kind, path, owner):
        """Waits for a grant, and renews it until the end of the block. The kind is "locks" or "elections"."""
        while True:
            with self.lease(owner) as lease:
                request = {"path": path, "lease": lease["lease"]}
                body = {**request, "owner": owner, "waitMillis": 604_800_000}
                if not (answer := self._acquire(kind, body, lease["ttlMillis"] / 2000)):
                    continue
                grant = Grant(answer)
                renewal = (self, f"/v1/{kind}/renew", request)
                threading.Thread(target=grant.keep, args=renewal, daemon=True).start()
                try:
                    yield grant
                finally:
                    grant.end("It was released.")
                return

    def _acquire(self, kind, body, wait):
        """Repeats a request, which renews its lease. Returns None if it needs a new lease."""
        while True:
            try:
                return self.call(f"/v1/{kind}/acquire", body, wait=wait)
            except Problem as problem:
                if problem.code in ("not-granted", "lease-ended"):
                    return None
                if problem.code != "still-waiting":
                    raise

    @contextlib.contextmanager
    def register(self, service, host, port):
        """Waits until an instance is registered, and keeps it so. The end of the block drains and removes it."""
        registered, stopping = concurrent.futures.Future(), threading.Event()
        # With the same registration, an operator's override survives a lost lease.
        process = {"host": host, "port": port, "registration": str(uuid.uuid4())}

        def stay_registered(lease):
            instance = {"service": service, "id": f"{host}:{port}", "lease": lease["lease"]}
            interval = lease["ttlMillis"] / 5000
            self.call("/v1/services/register", {**instance, **process}, timeout=6)
            if not registered.done():
                registered.set_result(None)
            while not stopping.wait(interval):
                try:
                    self.call("/v1/leases/renew", {"lease": lease["lease"]}, timeout=4 * interval)
                except Problem as problem:
                    if problem.code != "unavailable":  # the lease can outlast an outage
                        raise
            wait = min(10, 4 * interval)  # for the callers, within the time of the lease
            self.call("/v1/services/drain", {**instance, "waitMillis": int(1000 * wait)}, interval, wait)

        def run():
            while not stopping.is_set():
                try:
                    with self.lease(service, timeout=6) as lease:  # a stop waits for this call
                        if not stopping.is_set():
                            stay_registered(lease)
                except Exception as error:
                    # After a crash, the old instance exists until its lease ends.
                    passes = isinstance(error, Problem) and (error.temporary or error.code == "already-exists")
                    if not passes and not registered.done():
                        return registered.set_exception(error)
                    print(f"The instance of {service} is not registered: {error}", file=sys.stderr)
                    stopping.wait(1)

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        try:
            registered.result()
            yield
        finally:
            stopping.set()
            thread.join()


class Grant:
    """A lock or a leadership."""

    def __init__(self, answer):
        self.fencing_token = answer["fencingToken"]
        self.guard = {"znode": answer["znode"], "fencingToken": self.fencing_token}
        self.recalled = False
        self._safe_until = answer["safeUntil"]
        self._ended = None

    def remaining(self):
        """Returns the seconds for which the grant is still safe. Raises grant-lost if there are none."""
        seconds = self._safe_until - time.monotonic()
        if seconds <= 0:
            self.end("The safe time is over.")
        if self._ended:
            raise Problem("grant-lost", self._ended)
        return seconds

    def end(self, reason):
        self._ended = self._ended or reason

    def keep(self, quorate, endpoint, request):
        try:
            while True:
                time.sleep(self.remaining() / 5)
                answer = quorate.call(endpoint, {**request, "fencingToken": self.fencing_token}, self.remaining())
                self._safe_until, self.recalled = answer["safeUntil"], answer["recalled"]
        except Problem as problem:
            self.end(f"The renewal has failed with {problem}")
