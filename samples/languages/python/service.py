import asyncio
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import httpx
import uvicorn
from fastapi import FastAPI
from pydantic import BaseModel, PositiveInt
from quorate_client import Grant, Quorate

class Limits(BaseModel, extra="forbid", strict=True):
    max: PositiveInt

quorate, http = Quorate(application="billing"), httpx.AsyncClient()
limits = quorate.config("/config/billing/limits", Limits.model_validate_json, default=Limits(max=100))
pay = quorate.discover("pay")

async def export(term: Grant) -> None:  # is cancelled when the term ends
    while True:
        print("exporting with token", term.fencing_token, flush=True)
        await asyncio.sleep(60)

@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncIterator[None]:
    async with quorate, http, limits, pay, quorate.election("/billing/leaders/export", export):
        yield

app = FastAPI(lifespan=lifespan)

@app.post("/invoices/{invoice}")
async def charge(invoice: str) -> dict[str, object]:
    async with quorate.lock("/billing/locks", key=invoice, timeout=5):
        with pay.pick() as pick:
            response = await http.post(pick.instance.uri, params={"invoice": invoice})
            pick.answered(response.status_code)
    return {"max": limits.value.max, "pay": response.raise_for_status().json()}

class Server(uvicorn.Server):
    async def main_loop(self) -> None:  # unlike the lifespan, this runs only while the port is open
        async with quorate.register("billing", self.config.host, self.config.port):
            await super().main_loop()

Server(uvicorn.Config(app, os.getenv("ADDRESS", "127.0.0.1"), int(os.getenv("PORT", "8000")))).run()
