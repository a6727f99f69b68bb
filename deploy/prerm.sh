#!/bin/sh
# Stops the shop before its program is removed. An upgrade leaves it running.
set -e

if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
    systemctl stop holdfast-payments holdfast-notifications holdfast
fi
