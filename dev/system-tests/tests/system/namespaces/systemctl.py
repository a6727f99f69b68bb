#!/usr/bin/python3
"""Stands in for systemctl on a machine without systemd: starts services as their units demand.

It knows `daemon-reload`, `enable [--now] NAME…`, `restart NAME…`, `try-restart NAME` and `stop NAME`, and the settings that Holdfast's
units have. By the rules of systemd.exec(5) and
systemd.service(5), a start fails if the user does not exist, if a file of variables is missing whose name has no dash before it, and
if a service of `Type=notify` does not report that it is ready. With `ProtectSystem=strict`, a service may write to its
`StateDirectory` only.
"""

from __future__ import annotations

import grp
import os
import pwd
import select
import shlex
import signal
import socket
import subprocess
import sys
from pathlib import Path

# The administrator's units come before those of packages.
UNITS = [Path("/etc/systemd/system"), Path("/usr/lib/systemd/system")]
START_S = 90


def settings(name: str) -> dict[str, str]:
    """Reads a unit."""
    files = [folder / f"{name}.service" for folder in UNITS]
    found = next((file for file in files if file.exists()), None)
    if found is None:
        sys.exit(f"Unit {name}.service not found.")
    lines = found.read_text().splitlines()
    pairs = [line.split("=", 1) for line in lines if "=" in line and not line.startswith("#")]
    return {pair[0]: pair[1] for pair in pairs}


def variables(file: str) -> dict[str, str]:
    """Reads a file of variables; one with a dash before its name may be missing."""
    path = Path(file.removeprefix("-"))
    if not path.exists() and file.startswith("-"):
        return {}
    words = shlex.split(path.read_text(), comments=True)
    return dict(word.split("=", 1) for word in words)


def start(name: str) -> None:
    """Starts a service, and waits until it reports that it is ready."""
    unit = settings(name)
    user, group = pwd.getpwnam(unit["User"]), grp.getgrnam(unit["Group"])
    folders = [Path("/var/lib") / folder for folder in unit["StateDirectory"].split()]
    for folder in folders:
        folder.mkdir(mode=int(unit["StateDirectoryMode"], 8), exist_ok=True)
        os.chown(folder, user.pw_uid, group.gr_gid)
    own = "".join(f"mount --bind {folder} {folder}; " for folder in folders)
    identity = f"--reuid {user.pw_uid} --regid {group.gr_gid} --clear-groups --no-new-privs"
    confined = f"set -e; {own} mount -o remount,bind,ro /; exec setpriv {identity} {unit['ExecStart']}"
    reports = Path(f"/run/{name}.notify")
    notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    reports.unlink(missing_ok=True)
    notify.bind(str(reports))
    reports.chmod(0o777)
    notify.settimeout(START_S)
    environment = {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "NOTIFY_SOCKET": str(reports)}
    with open(f"/var/log/{name}.log", "ab") as log:
        process = subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", confined],
            env=environment | variables(unit["EnvironmentFile"]),
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    Path(f"/run/{name}.pid").write_text(str(process.pid))
    try:
        while unit["Type"] == "notify" and b"READY=1" not in notify.recv(4096):
            pass
    except TimeoutError:
        sys.exit(f"{name} does not report that it is ready: {Path(log.name).read_text()}")


def stop(name: str) -> bool:
    """Stops a service, and returns whether it had been started."""
    record = Path(f"/run/{name}.pid")
    if not record.exists():
        return False
    process = os.pidfd_open(int(record.read_text()))
    signal.pidfd_send_signal(process, signal.SIGTERM)
    if not select.select([process], [], [], START_S)[0]:
        sys.exit(f"{name} does not stop")
    record.unlink()
    return True


match sys.argv[1:]:
    case ["daemon-reload"]:
        pass
    case ["enable", "--now", *services] if services:
        for service in services:
            start(service)
    case ["enable", *services] if services:
        for service in services:
            settings(service)
    case ["restart", *services] if services:
        for service in services:
            stop(service)
            start(service)
    case ["try-restart", service]:
        if stop(service):
            start(service)
    case ["stop", service]:
        stop(service)
    case other:
        sys.exit(f"not known here: {other}")
