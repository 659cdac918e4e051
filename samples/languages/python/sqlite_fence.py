import sqlite3

from quorate_client import Fence, Quorate

quorate, fence = Quorate(), Fence("sqlite")
db = sqlite3.connect("shop.db", timeout=60)
db.execute("CREATE TABLE IF NOT EXISTS account AS SELECT 7 AS id, 100 AS balance")

# Raises GrantLostError if a later holder has written, and commits at the end of the block.
with quorate.lock("/locks/accounts", key="7") as grant, fence.transaction(db, grant):
    (balance,) = db.execute("SELECT balance FROM account WHERE id = 7").fetchone()
    db.execute("UPDATE account SET balance = ? WHERE id = 7", (balance - 10,))
print("the balance is", balance - 10)
