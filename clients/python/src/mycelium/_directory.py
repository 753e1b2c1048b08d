"""Reads the directory of a fleet that runs on this machine."""

import hashlib
import os
import ssl
from dataclasses import dataclass
from pathlib import Path

from ._credentials import Address, Json, Token, read_private
from ._errors import RefusedError
from ._text import read_text

LOGIN = "run 'mycelium login URL --token-file FILE'"

_BOOT = Path("/proc/sys/kernel/random/boot_id")


@dataclass(frozen=True)
class Directory:
    root: Path

    def nodes(self) -> list[Address]:
        """The nodes that are ready now."""
        state = read_private(self.root / "warden.json", "root", "nodes")
        # A copy of a directory is another fleet.
        is_own = state and Path(state["root"]).resolve() == self.root.resolve()
        ports = [
            node["ready"]["httpPort"]
            for node in (state["nodes"] if state and is_own else [])
            if node["phase"] == "ready" and _is_running(node["process"])
        ]
        if not ports:
            raise RefusedError(
                f"no node is ready in {self.root}; start the fleet with 'mycelium up --data"
                f" {self.root}', or for a fleet elsewhere, {LOGIN}",
                "no-fleet",
            )
        if not any(ports):
            raise RefusedError(
                f"{self.root} belongs to a worker, which has no API; {LOGIN} for a member",
                "no-fleet",
            )
        return [Address(False, "127.0.0.1", port) for port in ports if port]

    def token(self) -> Token | None:
        """The founder's token; a machine that has joined has none."""
        client = read_private(self.root / "client.json", "token")
        return client["token"] if client else None

    def root_key(self) -> str | None:
        """The fleet's root key in base64, as a context has it."""
        file = self.root / "root.pub"
        if not file.exists():
            return None
        return "".join(line.strip() for line in read_text(file).split("\n") if "-----" not in line)

    def ca_digest(self) -> str:
        """The digest of the fleet's certificate authority; empty if it can't be read."""
        try:
            text = read_text(self.root / "authority" / "authority.crt")
            return hashlib.sha256(ssl.PEM_cert_to_DER_cert(text.strip())).hexdigest()
        except (OSError, ValueError):
            return ""


def _is_running(process: Json) -> bool:
    """Another program may have the id and the port of a dead node, and must not get the token."""
    pid = process["pid"]
    if pid <= 0 or os.name != "posix":
        return False
    try:
        if not _BOOT.exists():
            os.kill(pid, 0)
            return True
        # The fields of proc_pid_stat(5) after the name: the state first, the start as the 20th.
        stat = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].decode().split()
        start = f"{_BOOT.read_text().strip()}/{stat[19]}"
        return stat[0] not in "ZX" and start == process["start"]
    except OSError:
        return False
