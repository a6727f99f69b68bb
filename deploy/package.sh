#!/bin/sh
# Packs the program and the simulator for machines without this clone: an archive, and a package for Debian and its descendants.
# Usage: package.sh PROGRAM SIMULATOR MANUAL DIR [PROFILE]
# MANUAL is the site of `make manual`. PROFILE is the one with which PROGRAM was optimised, and becomes holdfast-VERSION-linux-ARCH.profdata.
# Writes holdfast-VERSION-linux-ARCH.tar.gz to DIR, and holdfast_VERSION_ARCH.deb if there is a dpkg-deb.
set -eu

# Other users must be able to read and run the packed files.
umask 022
here=$(cd "$(dirname "$0")" && pwd)
program=$1
simulator=$2
manual=$3
mkdir -p "$4"
out=$(cd "$4" && pwd)
version=$("$program" version --json | sed -n 's/.*"build":"\([^"]*\)".*/\1/p')
[ -n "$version" ] || { echo "package: $program does not say its version" >&2; exit 1; }
machine=$(uname -m)
work=$(mktemp -d "$out/.work.XXXXXX")
trap 'rm -rf "$work"' EXIT

# Both packages have the same files. Units and manuals name /usr/bin.
root="$work/root"
mkdir -p "$root/usr/bin" "$root/usr/lib/systemd/system" "$root/usr/lib/sysusers.d" "$root/etc/holdfast" \
    "$root/usr/share/doc/holdfast" "$root/usr/share/man/man1" "$root/usr/share/bash-completion/completions" \
    "$root/usr/share/zsh/vendor-completions" "$root/usr/share/fish/vendor_completions.d"
install -m 755 "$program" "$root/usr/bin/holdfast"
# The simulator finds its scenarios from its own place, so an archive works wherever it is unpacked.
install -m 755 "$simulator" "$root/usr/bin/holdfast-sim"
mkdir "$root/usr/share/holdfast"
cp -r "$here/../sim/scenarios" "$root/usr/share/holdfast"
for unit in "$here"/systemd/*.service; do
    sed 's|/usr/local/bin/|/usr/bin/|' "$unit" >"$root/usr/lib/systemd/system/$(basename "$unit")"
done
cat >"$root/usr/lib/sysusers.d/holdfast.conf" <<USERS
u holdfast - "Holdfast, a ledger for tickets" /var/lib/holdfast
u holdfast-payments - "Holdfast payments service" /var/lib/holdfast-payments
u holdfast-notifications - "Holdfast notifications service" /var/lib/holdfast-notifications
USERS
cat "$here/../LICENSE-MIT" "$here/../LICENSE-APACHE" >"$root/usr/share/doc/holdfast/copyright"
cp -r "$here/../README.md" "$here/../CHANGELOG.md" "$here/../SECURITY.md" "$here/../docs" "$root/usr/share/doc/holdfast"
# The manual links to these pages, and the simulator's users need its own.
(cd "$here/.." && cp -r --parents api/tests/*.md dev/*.md dev/bench/*.md dev/bench/performance ledger/*.md raft/*.md \
    sim/*.md sim/*.svg sim/shrunk "$root/usr/share/doc/holdfast")
# The site is for browsers. The Markdown above is for terminals, and messages refer to it.
cp -r "$manual" "$root/usr/share/doc/holdfast/manual"
mkdir "$root/usr/share/doc/holdfast/deploy" "$root/usr/share/doc/holdfast/language"
cp -r "$here/../lib/language/catalogues" "$root/usr/share/doc/holdfast/language"
sed 's|\.\./lib/language/|../language/|' "$here/../docs/selling/LANGUAGES.md" >"$root/usr/share/doc/holdfast/docs/selling/LANGUAGES.md"
cp -r "$here/README.md" "$here/balancers" "$here/grafana" "$here/prometheus" "$root/usr/share/doc/holdfast/deploy"
# The settings are examples. As files in /etc, they would make an upgrade ask which version to keep.
install -D -t "$root/usr/share/doc/holdfast/deploy/systemd" "$here/systemd/node.toml" "$here"/systemd/*.env -m 644
"$program" completions bash >"$root/usr/share/bash-completion/completions/holdfast"
"$program" completions zsh >"$root/usr/share/zsh/vendor-completions/_holdfast"
"$program" completions fish >"$root/usr/share/fish/vendor_completions.d/holdfast.fish"
"$program" man --out "$root/usr/share/man/man1"
gzip -9 -n "$root"/usr/share/man/man1/*.1
find "$root" -type f ! -perm -u+x -exec chmod 644 {} +

name="holdfast-$version-linux-$machine"
cp -a "$root" "$work/$name"
tar -C "$work" --owner=0 --group=0 --sort=name -czf "$out/$name.tar.gz" "$name"
echo "$out/$name.tar.gz"
rm -f "$out/$name.profdata"
[ -z "${5-}" ] || install -m 644 "$5" "$out/$name.profdata"

command -v dpkg-deb >/dev/null || exit 0
architecture=$(dpkg --print-architecture)
# The programs do not run with an older C library than the one that they were linked against.
libc=$(objdump -T "$program" "$simulator" | sed -n 's/.*GLIBC_\([0-9.]*\).*/\1/p' | sort -V | tail -n 1)
libstdcxx=$(objdump -T "$program" | grep -q GLIBCXX && echo ", libstdc++6, libgcc-s1" || true)
mkdir "$root/DEBIAN"
cat >"$root/DEBIAN/control" <<CONTROL
Package: holdfast
Version: $version
Architecture: $architecture
Maintainer: The Holdfast maintainers <maintainers@holdfast.example>
Section: net
Priority: optional
Installed-Size: $(du -sk "$root" | cut -f 1)
Depends: ca-certificates, libc6 (>= $libc)$libstdcxx
Recommends: systemd, fonts-noto-core, fonts-noto-cjk, fonts-symbola
Description: distributed ledger for tickets
 A buyer locks a ticket for 15 minutes while they pay. Nobody else can buy it,
 its price cannot change, and nobody is charged for a ticket they do not get.
CONTROL
for script in postinst prerm postrm; do
    install -m 755 "$here/$script.sh" "$root/DEBIAN/$script"
done
dpkg-deb -Zgzip --build --root-owner-group "$root" "$out/holdfast_${version}_$architecture.deb" >/dev/null
echo "$out/holdfast_${version}_$architecture.deb"
