"""A peer of libtorrent for `bench swarm`: torrent.py FILE FOLDER ADDRESS HOST default|tuned|resuming

Host 0 has FILE and writes FILE.torrent (version 2, pieces of 1 MiB) beside it; the others fetch it into FOLDER.
After a kill it hashes what is in FOLDER; when it is resuming, it trusts what it has written down each second.
The protocol of lines is that of the package io.mycelium.benchmarks.swarm.
"""

import os
import sys
import time

import libtorrent as lt

PORT = 7078
TUNED = {
    "unchoke_slots_limit": -1,
    "connection_speed": 500,
    "torrent_connect_boost": 255,
    "max_out_request_queue": 2000,
    "max_allowed_in_request_queue": 4000,
    "send_buffer_watermark": 4 << 20,
    "send_buffer_low_watermark": 1 << 20,
    "aio_threads": 2,
    "hashing_threads": 1,
    "predictive_piece_announce": 50,
    "peer_turnover": 0,
}


def described(file):
    files = lt.file_storage()
    lt.add_files(files, file)
    torrent = lt.create_torrent(files, piece_size=1 << 20, flags=lt.create_torrent.v2_only)
    lt.set_piece_hashes(torrent, os.path.dirname(file))
    return lt.bencode(torrent.generate())


def keep_resume_data(session, path):
    for alert in session.pop_alerts():
        if isinstance(alert, lt.save_resume_data_alert):
            with open(path + ".new", "wb") as out:
                out.write(lt.write_resume_data_buf(alert.params))
            os.rename(path + ".new", path)


def main(file, folder, address, host, tuning):
    description = file + ".torrent"
    resume_data = os.path.join(folder, "resume")
    if host == 0 and not os.path.exists(description):
        with open(description + ".new", "wb") as out:
            out.write(described(file))
        os.rename(description + ".new", description)
    settings = {
        "listen_interfaces": f"{address}:{PORT}",
        "outgoing_interfaces": address,
        "enable_dht": False,
        "enable_lsd": False,
        "enable_upnp": False,
        "enable_natpmp": False,
        "enable_incoming_utp": False,
        "enable_outgoing_utp": False,
        "in_enc_policy": 2,
        "out_enc_policy": 2,
        "allow_multiple_connections_per_ip": True,
        "alert_mask": 0,
    }
    session = lt.session(settings | (TUNED if tuning == "tuned" else {}))

    def add():
        wanted = lt.add_torrent_params()
        if os.path.exists(resume_data):
            with open(resume_data, "rb") as kept:
                wanted = lt.read_resume_data(kept.read())
        wanted.ti = lt.torrent_info(description)
        wanted.save_path = os.path.dirname(file) if host == 0 else folder
        wanted.flags &= ~(lt.torrent_flags.auto_managed | lt.torrent_flags.paused)
        if host == 0:
            wanted.flags |= lt.torrent_flags.seed_mode
        return session.add_torrent(wanted)

    torrent = add() if host == 0 else None
    print("ready", address, flush=True)
    for line in sys.stdin:
        others = line.split()[1:]
        torrent = add()
        for other in others:
            if other != address:
                torrent.connect_peer((other, PORT))
        saved = time.monotonic()
        while not torrent.status().is_seeding:
            if tuning == "resuming":
                keep_resume_data(session, resume_data)
                if time.monotonic() - saved >= 1:
                    saved = time.monotonic()
                    torrent.save_resume_data()
            time.sleep(0.01)
        print("done", flush=True)


main(sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4]), sys.argv[5])
