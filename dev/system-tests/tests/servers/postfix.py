"""A real Postfix on loopback that relays nowhere: it has no SMTP client, and makes no DNS queries. Prints its port.

Usage: postfix.py UNPACKED DIR [--port N] [SETTING=VALUE …]

UNPACKED holds the files of Debian's package. DIR gets the configuration, the queue, the log `postfix.log`, and the
emails, in `mail/new`. Every address at test.example has a mailbox but `nobody@`; at shop.example, only `tickets@` has
one. It needs root, as Postfix does.
"""

import argparse
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

# Accounts that every Debian has, so that none is created.
OWNER, GROUP, MAILBOX_ID = "daemon", "mail", 65534
SERVICES = """\
127.0.0.1:{port} inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
tlsmgr unix - - n 1000? 1 tlsmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
proxymap unix - - n - - proxymap
error unix - - n - - error
retry unix - - n - - error
virtual unix - n n - - virtual
anvil unix - - n - 1 anvil
postlog unix-dgram n - n - 1 postlogd
"""
QUEUES = "active bounce corrupt defer deferred flush hold incoming private public saved trace"


def settings(unpacked, home):
    return {
        "compatibility_level": "3.6",
        "daemon_directory": unpacked / "usr/lib/postfix/sbin",
        "shlib_directory": unpacked / "usr/lib/postfix",
        "meta_directory": home,
        "queue_directory": home / "queue",
        "data_directory": home / "data",
        "maillog_file": home / "postfix.log",
        "maillog_file_prefixes": home,
        "import_environment": "MAIL_CONFIG LD_LIBRARY_PATH TZ LANG=C",
        "mail_owner": OWNER,
        "setgid_group": GROUP,
        "myhostname": "mail.shop.example",
        "mydestination": "",
        "mynetworks": "127.0.0.0/8",
        "inet_interfaces": "127.0.0.1",
        "inet_protocols": "ipv4",
        "smtpd_peername_lookup": "no",
        "alias_maps": "",
        "local_recipient_maps": "",
        "default_transport": "error:this server relays nowhere",
        "relay_transport": "$default_transport",
        "virtual_mailbox_domains": "shop.example test.example",
        "virtual_mailbox_base": home,
        "virtual_mailbox_maps": f"regexp:{home}/mailboxes",
        "virtual_uid_maps": f"static:{MAILBOX_ID}",
        "virtual_gid_maps": f"static:{MAILBOX_ID}",
    }


def configure(unpacked, home, port, changes):
    for name in ["queue/pid", "data", "mail", *(f"queue/{it}" for it in QUEUES.split())]:
        (home / name).mkdir(parents=True, exist_ok=True)
        if name != "queue/pid":
            shutil.chown(home / name, MAILBOX_ID if name == "mail" else OWNER)
    chosen = settings(unpacked, home) | dict(it.split("=", 1) for it in changes)
    lines = [f"{name} = {value}\n" for name, value in chosen.items()]
    mailboxes = "if !/^nobody@/\n/.@test\\.example$/ mail/\nendif\n/^tickets@shop\\.example$/ mail/\n"
    for name, text in [
        ("main.cf", "".join(lines)),
        ("master.cf", SERVICES.format(port=port)),
        ("mailboxes", mailboxes),
        ("dynamicmaps.cf", ""),
    ]:
        (home / name).write_text(text)
        # Postfix waits while its configuration is less than a second old.
        os.utime(home / name, (time.time() - 60,) * 2)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("unpacked", type=Path)
    parser.add_argument("home", type=Path)
    parser.add_argument("--port", type=int, default=0)
    parser.add_argument("changes", nargs="*")
    options = parser.parse_intermixed_args()
    unpacked, home, port = options.unpacked.resolve(), options.home.resolve(), options.port
    if port == 0:
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
    os.umask(0o022)
    configure(unpacked, home, port, options.changes)
    libraries = unpacked / "usr/lib/postfix"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    # The master ends its own process group when it stops. With -e it stops even if this script is killed.
    master = subprocess.Popen(
        [libraries / "sbin/master", "-c", home, "-d", "-e", "900"],
        env={"LD_LIBRARY_PATH": str(libraries)},
        start_new_session=True,
    )
    try:
        while master.poll() is None:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    print(f"ready: {port}", flush=True)
                    master.wait()
            time.sleep(0.05)
        sys.exit(f"Postfix has ended with {master.returncode}")
    finally:
        master.terminate()
        master.wait()


main()
