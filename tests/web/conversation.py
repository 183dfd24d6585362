#!/usr/bin/env python3
"""Makes the requests of requests.txt at a fresh file system, and prints the answers.

usage: conversation.py http://HOST:PORT
"""

import json
import os
import re
import sys

from web_cluster import SUPERUSER, follow

FOLDER = os.path.dirname(os.path.abspath(__file__))
# Of these, only the type of the value is compared.
OWN_VALUES = {"fileId", "dirId", "capacity", "remaining", "used", "hosts", "names", "topologyPaths", "Location"}
# Later times are those of the clock, not of a request.
LATEST_TIME_OF_A_REQUEST = 10**12


def generalize(value, key=None):
    """Replaces what differs between two correct servers."""
    if key in OWN_VALUES:
        return f"some {type(value).__name__}"
    if isinstance(value, dict):
        return {name: generalize(one, name) for name, one in value.items()}
    # Attributes have no order.
    if key == "XAttrNames":
        return json.dumps(sorted(json.loads(value)))
    if key == "XAttrs":
        return sorted(value, key=lambda attribute: attribute["name"])
    if isinstance(value, list):
        return [generalize(one) for one in value]
    if key in ("accessTime", "modificationTime") and value > LATEST_TIME_OF_A_REQUEST:
        return "now"
    if key == "message":
        value = value.split("\n")[0]
    if key in ("owner", "message"):
        return re.sub(rf"\b{re.escape(SUPERUSER)}\b", "SUPERUSER", value)
    return value


def describe(answer, words_too):
    if not answer.headers.get("Content-Type", "").startswith("application/json") or not answer.body:
        return f"{answer.status} {answer.body!r}"
    body = generalize(json.loads(answer.body))
    if not words_too:
        body.get("RemoteException", {}).pop("message", None)
    return f"{answer.status} {json.dumps(body, sort_keys=True, ensure_ascii=False)}"


def converse(origin):
    """Yields each request with its answer."""
    with open(f"{FOLDER}/requests.txt", encoding="utf-8") as file:
        lines = [line.strip() for line in file if line.strip() and not line.startswith("#")]
    for line in lines:
        user, method, target, *body = line.removeprefix("~ ").split(" ", 3)
        if user != "-":
            target += "&user.name=" + (SUPERUSER if user == "SUPERUSER" else user)
        answer = follow(method, f"{origin}/webhdfs/v1{target}", "".join(body).encode())
        yield line, describe(answer, words_too=not line.startswith("~"))


if __name__ == "__main__":
    if len(sys.argv) != 2 or not sys.argv[1].startswith("http://"):
        sys.exit(__doc__)
    for request, said in converse(sys.argv[1]):
        print(f"{request}\n  {said}")
