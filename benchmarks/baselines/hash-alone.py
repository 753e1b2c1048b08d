"""The least that a verified download takes, for `bench swarm`: hash-alone.py FILE

Hashes as many bytes as FILE has with the SHA-256 of OpenSSL, on all processors and from their caches.
Nothing is sent, read or written. The protocol of lines is that of the package io.mycelium.benchmarks.swarm.
"""

import hashlib
import os
import sys
from concurrent.futures import ThreadPoolExecutor

BLOCK = os.urandom(1 << 20)
PROCESSORS = len(os.sched_getaffinity(0))


def hash_share(first):
    for _ in range(first, os.path.getsize(sys.argv[1]) // len(BLOCK), PROCESSORS):
        hashlib.sha256().update(BLOCK)  # Python lets other threads run meanwhile.


print("ready hash", flush=True)
for _ in sys.stdin:
    with ThreadPoolExecutor(PROCESSORS) as threads:
        list(threads.map(hash_share, range(PROCESSORS)))
    print("done", flush=True)
