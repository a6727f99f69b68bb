#!/usr/bin/python3
"""Stands in for systemctl on a machine without systemd: starts services as their units and drop-ins demand.

It knows the commands at the end of this file, and the settings that the units of Holdfast, NATS and nginx have. By the rules of
systemd.exec(5) and systemd.service(5), a start fails if the user does not exist, if a file of variables is missing whose name has no
dash before it, and if a service of `Type=notify` does not report that it is ready. With `ProtectSystem=strict`, a service may write
to its `StateDirectory` only. A changed drop-in applies only after `daemon-reload`. Timers never fire.
"""

from __future__ import annotations

import os
import pwd
import select
import shlex
import shutil
import signal
import socket
import subprocess
import sys
from pathlib import Path

# The administrator's units come before those of packages.
UNITS = [Path("/etc/systemd/system"), Path("/usr/lib/systemd/system")]
LOADED = Path("/run/loaded-units")
START_S = 90
# These settings are lists, which an empty value resets. Of any other, the last value applies.
LISTS = ["EnvironmentFile", "ExecStartPre", "ExecStart", "ExecReload"]

Unit = dict[str, list[str]]


def file_name(name: str) -> str:
    return name if name.endswith(".timer") else f"{name}.service"


def unit_file(name: str) -> Path:
    files = [folder / file_name(name) for folder in UNITS]
    return next((file for file in files if file.exists()), None) or sys.exit(f"Unit {file_name(name)} not found.")


def settings(name: str) -> Unit:
    """Reads a unit with its drop-ins."""
    unit: Unit = {key: [] for key in LISTS}
    for file in [unit_file(name), *sorted(LOADED.glob(f"{file_name(name)}.d/*.conf"))]:
        for key, value in (line.split("=", 1) for line in file.read_text().splitlines() if "=" in line and line[0] != "#"):
            unit[key] = [value] if key not in LISTS else [*unit[key], value] if value else []
    return unit


def variables(file: str) -> dict[str, str]:
    """Reads a file of variables; one with a dash before its name may be missing."""
    path = Path(file.removeprefix("-"))
    if not path.exists() and file.startswith("-"):
        return {}
    words = shlex.split(path.read_text(), comments=True)
    return dict(word.split("=", 1) for word in words)


def main_process(name: str) -> int | None:
    try:
        pid = int(Path(f"/run/{name}.pid").read_text())
        return None if Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("Z") else pid
    except (OSError, ValueError):
        return None


def run_commands(name: str, commands: list[str]) -> None:
    path = Path(f"/var/log/{name}.log")
    with path.open("ab") as log:
        for command in commands:
            if subprocess.run(shlex.split(command), stdout=log, stderr=log, check=False).returncode:
                sys.exit(f"Job for {name}.service failed: {path.read_text()}")


def start(name: str) -> None:
    """Starts a service that does not run, and waits until it reports that it is ready."""
    unit = settings(name)
    if name.endswith(".timer") or main_process(name):
        return
    [command] = unit["ExecStart"]
    if unit["Type"] == ["forking"]:
        return run_commands(name, [*unit["ExecStartPre"], command])
    user = pwd.getpwnam(unit["User"][0])
    confined = ""
    for folder in (Path("/var/lib") / folder for folder in unit.get("StateDirectory", [])):
        folder.mkdir(mode=int(unit["StateDirectoryMode"][0], 8), exist_ok=True)
        if folder.stat().st_uid != user.pw_uid:
            subprocess.run(["chown", "-R", f"{user.pw_name}:", folder], check=True)
        confined += f"mount --bind {folder} {folder}; "
    if unit.get("ProtectSystem") == ["strict"]:
        confined += "mount -o remount,bind,ro /; "
    identity = f"--reuid {user.pw_uid} --regid {unit['Group'][0]} --clear-groups --no-new-privs"
    reports = Path(f"/run/{name}.notify")
    notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    reports.unlink(missing_ok=True)
    notify.bind(str(reports))
    reports.chmod(0o777)
    notify.settimeout(START_S)
    environment = {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "NOTIFY_SOCKET": str(reports)}
    for file in unit["EnvironmentFile"]:
        environment |= variables(file)
    with open(f"/var/log/{name}.log", "ab") as log:
        process = subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", f"set -e; {confined} exec setpriv {identity} {command}"],
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    Path(f"/run/{name}.pid").write_text(str(process.pid))
    try:
        while unit["Type"] == ["notify"] and b"READY=1" not in notify.recv(4096):
            pass
    except TimeoutError:
        sys.exit(f"{name} does not report that it is ready: {Path(log.name).read_text()}")


def stop(name: str) -> bool:
    """Stops a service, and returns whether it has run."""
    pid = main_process(name)
    if pid is None:
        return False
    process = os.pidfd_open(pid)
    signal.pidfd_send_signal(process, signal.SIGTERM)
    if not select.select([process], [], [], START_S)[0]:
        sys.exit(f"{name} does not stop")
    Path(f"/run/{name}.pid").unlink(missing_ok=True)
    return True


def link(name: str) -> Path:
    """Returns the link that starts a unit at a boot."""
    return UNITS[0] / f"{settings(name)['WantedBy'][0]}.wants" / file_name(name)


verb, *names = (word for word in sys.argv[1:] if word not in ["--now", "--quiet"])
if verb == "daemon-reload":
    shutil.rmtree(LOADED, ignore_errors=True)
    for directory in UNITS[0].glob("*.service.d"):
        shutil.copytree(directory, LOADED / directory.name)
    sys.exit()
for service in names or sys.exit("Too few arguments."):
    match verb:
        case "enable":
            link(service).parent.mkdir(parents=True, exist_ok=True)
            link(service).unlink(missing_ok=True)
            link(service).symlink_to(unit_file(service))
            if "--now" in sys.argv:
                start(service)
        case "disable":
            link(service).unlink(missing_ok=True)
            if "--now" in sys.argv:
                stop(service)
        case "is-active":
            sys.exit(0 if main_process(service) else 3)
        case "start":
            start(service)
        case "stop":
            stop(service)
        case "restart" | "try-restart":
            if stop(service) or verb == "restart":
                start(service)
        case "reload" if main_process(service):
            run_commands(service, settings(service)["ExecReload"])
        case _:
            sys.exit(f"cannot {verb} {service}")
