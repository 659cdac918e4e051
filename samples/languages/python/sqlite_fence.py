import os
import sqlite3
import sys
import time

from quorate import Quorate

db = sqlite3.connect("shop.db", timeout=60)  # waits for the open transaction of another process
with db:
    db.execute("CREATE TABLE IF NOT EXISTS account (id INTEGER PRIMARY KEY, balance INTEGER, token BIGINT)")
    db.execute("INSERT OR IGNORE INTO account VALUES (7, 100, 0)")

with Quorate().hold("locks", "/locks/account-7", f"worker-{os.getpid()}") as grant:
    token = int(grant.fencing_token)
    time.sleep(float(sys.argv[1]) if sys.argv[1:] else 0)  # the time in which you can freeze this process
    with db:  # a transaction, which begins with the check of the token
        if db.execute("UPDATE account SET token = ? WHERE id = 7 AND token <= ?", (token, token)).rowcount == 0:
            raise RuntimeError("A later lock holder has written, so this one must not.")
        (balance,) = db.execute("SELECT balance FROM account WHERE id = 7").fetchone()
        db.execute("UPDATE account SET balance = ? WHERE id = 7", (balance - 10,))
    print("the balance is", balance - 10)
