#!/bin/sh
# Installs a Debian package, starts its node by the command of its unit, and buys a ticket with the commands of README.md.
# Usage, as root, on a system that is not needed afterwards: try-package.sh PACKAGE.deb
#   empty-root.sh bookworm sh -c 'make package && deploy/setup/try-package.sh ~/.cache/holdfast/target/packages/*.deb'
set -eu

here=$(cd "$(dirname "$0")" && pwd)
package=$(realpath "$1")
unit=/usr/lib/systemd/system/holdfast.service
url=http://127.0.0.1:3000

# setting NAME: prints the unit's setting.
setting() {
    sed -n "s/^$1=//p" "$unit"
}

apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$package" curl >/dev/null
cat >/etc/holdfast/node.toml <<'SETTINGS'
data = "/var/lib/holdfast"
bootstrap = true
http = "127.0.0.1:3000"
peer = "127.0.0.1:4000"
operator = "127.0.0.1:5000"
SETTINGS

# systemd would make this directory and change the user.
install -d -m 700 -o "$(setting User)" -g "$(setting Group)" /var/lib/holdfast
cd "$(mktemp -d)"
# shellcheck disable=SC2046
(cd / && exec setpriv --reuid="$(setting User)" --regid="$(setting Group)" --clear-groups $(setting ExecStart)) >log 2>&1 &
node=$!
tries=60
until curl -fs "$url/livez" >/dev/null; do
    tries=$((tries - 1))
    if [ $tries = 0 ] || ! kill -0 "$node" 2>/dev/null; then
        cat log >&2
        exit 1
    fi
    sleep 1
done

sed -n '/^```sh$/,/^```$/p' "$here/../../README.md" | grep -v '^```' >commands
echo "curl -fs -b \$cookies/buyer \$api/orders/\$order | grep -q '\"status\":\"complete\"'" >>commands
sh -eu commands
kill "$node"
wait "$node"
echo "try-package: a ticket was bought from $(basename "$package")"
