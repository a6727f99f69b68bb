#!/bin/sh
# Runs a command in a new clone of this repository, on an empty Debian with Rust, a compiler, git and make. Prints its duration.
# Usage, as root: empty-root.sh SUITE [COMMAND…]
#   SUITE    bookworm or trixie
#   COMMAND  `make run`, unless another one is given
# The system is in a directory in TMPDIR (default: /var/tmp). `make test` needs 15 GB there.
# It gets this machine's settings for package registries: files, certificates and variables, without lines that contain tokens.
set -eu

here=$(cd "$(dirname "$0")" && pwd)

stop() {
    echo "empty-root: $*" >&2
    exit 1
}

# All mounts and processes are in separate namespaces, and end with them. So the directory can be removed safely.
if [ "${1-}" != --inside ]; then
    [ $# -ge 1 ] || stop "usage: empty-root.sh SUITE [COMMAND…]"
    [ "$(id -u)" = 0 ] || stop "this needs root: sudo env PATH=\"\$PATH\" $0 $*"
    command -v debootstrap >/dev/null || stop "there is no debootstrap: sudo apt-get install debootstrap"
    command -v rustc >/dev/null || stop "there is no rustc in PATH"
    root=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-root.XXXXXX")
    trap 'rm -rf --one-file-system "$root"' EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM HUP
    chmod 755 "$root"
    # `holdfast demo` ends after its table if the output is no terminal.
    unshare --mount --pid --fork --kill-child --mount-proc "$here/empty-root.sh" --inside "$root" "$@" | cat
    exit "$(cat "$root/status" 2>/dev/null || echo 1)"
fi

root=$2
suite=$3
shift 3
[ $# -gt 0 ] || set -- make run
wanted=$*

# Without a mount as its root, a process cannot make further namespaces.
mount --bind "$root" "$root"
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Identifier: Packages' 'Label: Debian' 2>/dev/null | head -n 1)
echo "empty-root: installing $suite"
debootstrap --variant=minbase --force-check-gpg --include=ca-certificates,git,make,g++ "$suite" "$root" \
    ${mirror:+"$mirror"} >"$root/said" 2>&1 || {
    tail -n 20 "$root/said" "$root/debootstrap/debootstrap.log" >&2
    stop "debootstrap failed"
}

# copy_settings TO FROM…: joins the files that exist, without lines that contain secrets.
copy_settings() {
    to=$root$1
    shift
    mkdir -p "$(dirname "$to")"
    for from in "$@"; do
        [ ! -f "$from" ] || grep -viE 'token|password|_auth' "$from" >>"$to" || true
    done
}
cp -L /etc/resolv.conf /etc/hosts "$root/etc/"
copy_settings /root/.cargo/config.toml "${CARGO_HOME:-$HOME/.cargo}/config.toml"
copy_settings /etc/pip.conf /etc/pip.conf "$HOME/.config/pip/pip.conf"
copy_settings /root/.npmrc "$(npm config get globalconfig 2>/dev/null || true)" "$HOME/.npmrc"
apt-config dump 2>/dev/null | grep -E '^Acquire::(https?|Check|Retries|ForceIPv)' >"$root/etc/apt/apt.conf.d/90host" || true
find /usr/local/share/ca-certificates -name '*.crt' -exec cp {} "$root/usr/local/share/ca-certificates/" \; 2>/dev/null || true

# Keeps the services of installed packages from starting.
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod 755 "$root/usr/sbin/policy-rc.d"
mount -t proc proc "$root/proc"
mount --rbind /sys "$root/sys"
mount --rbind /dev "$root/dev"
mkdir -p "$root/opt/rust"
mount --bind "$(rustc --print sysroot)" "$root/opt/rust"
mount -o remount,bind,ro "$root/opt/rust"
chroot "$root" update-ca-certificates >"$root/said" 2>&1 || stop "$(cat "$root/said")"
git -C "$here" -c 'safe.directory=*' bundle create --quiet "$root/clone.bundle" HEAD
chroot "$root" git -c init.defaultBranch=main -c advice.detachedHead=false clone --quiet /clone.bundle /root/holdfast

# shellcheck disable=SC2016
set -- sh -c 'cd /root/holdfast && exec "$@"' sh "$@"
for name in http_proxy https_proxy no_proxy HTTP_PROXY HTTPS_PROXY NO_PROXY SSL_CERT_FILE SSL_CERT_DIR CURL_CA_BUNDLE \
    REQUESTS_CA_BUNDLE NODE_EXTRA_CA_CERTS PIP_CERT PIP_INDEX_URL PIP_TRUSTED_HOST PIP_DEFAULT_TIMEOUT \
    NPM_CONFIG_REGISTRY CARGO_HTTP_CAINFO; do
    value=$(printenv "$name" || true)
    [ -z "$value" ] || set -- "$name=$value" "$@"
done
begun=$(date +%s)
status=0
chroot "$root" env -i HOME=/root LANG=C.UTF-8 PATH=/opt/rust/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    "$@" || status=$?
took=$(($(date +%s) - begun))
echo "$status" >"$root/status"
echo "empty-root: $wanted on $suite: exit code $status after $((took / 60)) minutes $((took % 60)) seconds"
