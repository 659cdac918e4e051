"""A client for Quorate's HTTP API. Threads can share it."""
import base64
import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import socket
import ssl
import sys
import threading
import time
import urllib.parse
import uuid

_WRITES = ("/v1/config/set", "/v1/config/publish", "/v1/config/rollback", "/v1/znodes/")
_CONFLICTS = ("revision-mismatch", "already-exists", "not-found", "not-released")


class Problem(Exception):
    """A request has failed. After a temporary problem, you can start over."""

    def __init__(self, code, detail):
        super().__init__(f"{code}: {detail}")
        self.code = code
        self.temporary = code in ("unavailable", "grant-lost", "lease-ended", "other-server")


class Quorate:
    def __init__(self, ttl_millis=10_000):
        self.ttl_millis = ttl_millis
        self._servers = os.environ.get("QUORATE_CONNECT", "127.0.0.1:2181").split(",")
        self._token_file = os.environ.get("QUORATE_TOKEN_FILE")
        ca_file = os.environ.get("QUORATE_TLS")
        self._tls = ssl.create_default_context(cafile=ca_file) if ca_file else None
        self._current = 0

    def call(self, endpoint, body=None, timeout=30, wait=0):
        """Sends a POST, or a GET without a body. Tries the servers in turn for wait + timeout seconds.

        If a write starts a rollout, this also waits for its end.
        """
        if endpoint in ("/v1/config/set", "/v1/config/publish", "/v1/config/rollback"):
            body = {**body, "waitMillis": 0}
        answer = self._request(endpoint, body, timeout, wait)
        while "ticket" in answer:
            answer = self._request("/v1/config/rollouts/wait", {"ticket": answer["ticket"]}, 30, 15)
        return answer

    def _request(self, endpoint, body, timeout, wait):
        headers = {"Content-Type": "application/json"}
        is_write = body and endpoint.startswith(_WRITES)
        has_condition = is_write and ("ifRevision" in body or "ifNewest" in body
                                      or (endpoint == "/v1/znodes/create" and not body.get("sequential")))
        in_doubt = False  # whether a copy of a write may have taken effect
        if self._token_file:
            headers["Authorization"] = "Bearer " + pathlib.Path(self._token_file).read_text().strip()
        end, failure, detours = time.monotonic() + wait + timeout, "no time was left", 0
        while (sent := time.monotonic()) < end and (has_condition or not in_doubt):
            server = self._servers[index := self._current]
            limit = min(wait + min(6 if is_write else 2, timeout / 3), end - sent)
            try:
                status, text = self._send(server, endpoint, body, headers, limit)
            except (OSError, http.client.HTTPException) as error:
                status, text = 0 if isinstance(error, ConnectionRefusedError) else 504, str(error)
            in_doubt = in_doubt or (is_write and status in (502, 503, 504))
            if status == 421 and (detours := detours + 1) < 50:  # a load balancer can miss the server many times
                self._current = (index + 1) % len(self._servers)
                continue
            if status not in (0, 502, 503, 504):
                answer = json.loads(text)
                if in_doubt and answer.get("code") in _CONFLICTS:
                    raise Problem("outcome-unknown", f"An earlier copy may have succeeded. {answer['detail']}")
                if status not in (200, 202):
                    raise Problem(answer["code"], answer["detail"])
                if "safeForMillis" in answer:
                    answer["safeUntil"] = sent + answer["safeForMillis"] / 1000
                return answer
            self._current, failure = (index + 1) % len(self._servers), f"{server}: {text}"
            time.sleep(0.05)
        code = "outcome-unknown" if in_doubt else "unavailable"
        raise Problem(code, f"No server has completed {endpoint}. The last failure was {failure}")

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

    def get(self, endpoint, timeout=30, **query):
        """Returns a state. A missing znode is a state with the revision "0"."""
        try:
            wait = query.get("waitMillis", 0) / 1000
            return self.call(f"{endpoint}?{urllib.parse.urlencode(query)}", None, timeout, wait)
        except Problem as problem:
            if problem.code != "not-found":
                raise
            return {"revision": "0", "exists": False}

    def put(self, path, value, grant):
        """Sets a value while a grant is held. Each attempt has a condition, so a late copy overwrites nothing."""
        while True:
            revision = self.get("/v1/config", grant.remaining(), path=path)["revision"]
            write = {"path": path, "value": value, "ifRevision": revision, "guard": grant.guard}
            try:
                return self.call("/v1/config/set", write, grant.remaining())
            except Problem as problem:
                if problem.code not in ("revision-mismatch", "outcome-unknown"):
                    raise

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

    def configure(self, paths, apply, validate=None, health=None, **process):
        """Calls apply with the values by path, now and after each change. Takes part in rollouts, and never returns.

        A callback refuses by raising an exception or returning False. validate and health also run on other threads.
        The process can have a name, an application and labels.
        """
        reader = _Reader(self, apply, validate, health)
        body = {"paths": paths, "name": f"{socket.gethostname()}-{os.getpid()}", "ttlMillis": self.ttl_millis,
                "validates": bool(validate), "checksHealth": bool(health), **process}
        while True:
            earliest = time.monotonic() + 1
            try:
                opened = self.call("/v1/config/readers/open", body, wait=5)
                if "reader" in opened:
                    reader.run(opened["reader"], opened["safeUntil"])
                else:
                    print(opened["warning"], file=sys.stderr)
                    reader.use(opened["values"])
            except Problem as problem:
                if not problem.temporary and problem.code != "limit-reached":
                    raise
                print(problem, file=sys.stderr)
            time.sleep(max(0, earliest - time.monotonic()))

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


class _Reader:
    def __init__(self, quorate, apply, validate, health):
        self._quorate, self._apply, self._validate, self._health = quorate, apply, validate, health
        self._in_use = self._last_valid = None
        self._stored = None  # only while a candidate is in use

    def run(self, reader, safe_until):
        """Performs tasks until it loses contact. Then it stops using a candidate."""
        def send(action, timeout, wait=0, **fields):
            return self._quorate.call(f"/v1/config/readers/{action}", {"reader": reader, **fields}, timeout, wait)

        def answer(task, problem):
            if task["kind"] == "check":
                problem = self._problem_of(self._validate, task["values"])
            elif task["kind"] == "health":
                problem = self._problem_of(self._health)
            with contextlib.suppress(Problem):  # the next poll fails too
                send("answer", 30, task=task["id"], **({"problem": problem} if problem else {}))

        last = 0
        try:
            while True:
                wait = (safe_until - time.monotonic()) / 3
                polled = send("poll", 2 * wait, wait, afterTask=last, waitMillis=int(1000 * wait))
                safe_until, task = polled["safeUntil"], polled.get("task")
                if task and time.monotonic() < safe_until:
                    last = task["id"]
                    problem = task["kind"] == "apply" and self.use(task["values"], task.get("stored"))
                    threading.Thread(target=answer, args=(task, problem), daemon=True).start()
        finally:
            if self._stored is not None:
                self.use(self._stored)
            with contextlib.suppress(Problem):  # the reader also ends by itself
                send("close", 0.3)

    def use(self, values, stored=None):
        """Applies values. If they are refused, restores the last valid stored ones and returns the reason."""
        self._stored = stored
        problem = values not in (self._in_use, self._last_valid) and self._problem_of(self._validate, values)
        problem = problem or self._switch(values)
        if not problem and stored is None:
            self._last_valid = values
        elif problem and self._last_valid is not None:
            self._switch(self._last_valid)
        return problem

    def _switch(self, values):
        problem = values != self._in_use and self._problem_of(self._apply, values)
        self._in_use = None if problem else values
        return problem

    @staticmethod
    def _problem_of(callback, *arguments):
        decoded = [{path: it["value"] if "value" in it else base64.b64decode(it["valueBase64"])
                    for path, it in values.items()} for values in arguments]
        try:
            if callback and callback(*decoded) is False:
                raise ValueError("the callback has returned False")
        except Exception as error:
            problem = (str(error) or type(error).__name__).encode(errors="replace").decode()
            print("A configuration callback has failed:", problem, file=sys.stderr)
            # A shortened text could end with part of a password, which the server would not recognize.
            return problem if len(problem) <= 1000 else "see the log of the process"
        return None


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
