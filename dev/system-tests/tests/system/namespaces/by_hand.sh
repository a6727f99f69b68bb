# shellcheck shell=bash disable=SC2016,SC2046,SC2059,SC2086,SC1091,SC2317,SC2329
# The commands of the guides of release 0.5.0, which made shops by hand. They are unchanged, so they are not indented.

old_settings() {
DOMAIN=tickets.example.org
HELP=help@example.org
STRIPE_PUBLISHABLE_KEY=pk_live_of_yours
STRIPE_SECRET_KEY=sk_live_of_yours
STRIPE_SIGNING_SECRET=whsec_of_yours
SMTP='smtps://user:password@mail.example.org'
FROM='Example Theatre <tickets@example.org>'
BACKUPS=s3://bucket/holdfast
export AWS_ENDPOINT=https://s3.example.org AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=yours AWS_SECRET_ACCESS_KEY=yours
MACHINES='10.0.0.1 10.0.0.2 10.0.0.3'
list() { printf "$1\n" $MACHINES | paste -sd,; }
}

old_install() {
apt-get update
apt-get install -y ./holdfast_*.deb nats-server nginx certbot curl systemd-timesyncd
systemctl enable systemd-time-wait-sync
install -d -m 0700 -o nats -g nats /var/lib/nats
echo 'jetstream { store_dir: /var/lib/nats }' >>/etc/nats-server.conf
mkdir -p /etc/systemd/system/nats-server.service.d
printf '[Service]\nRestart=always\nRestartSec=5\n' >/etc/systemd/system/nats-server.service.d/restart.conf
systemctl daemon-reload
systemctl restart nats-server
}

old_open() {
cat >/etc/holdfast/node.toml <<END
data = "/var/lib/holdfast"
public-url = "https://$DOMAIN"
trusted-proxies = ["127.0.0.1"]
nats = ["nats://127.0.0.1:4222"]
stripe-publishable-key = "$STRIPE_PUBLISHABLE_KEY"
backup-to = "$BACKUPS"
backup-keep = 48
END
install -m 0600 /dev/null /etc/holdfast/node.env
env | grep '^AWS_' >/etc/holdfast/node.env
install -d -m 0700 -o holdfast -g holdfast /var/lib/holdfast
runuser -u holdfast -- holdfast doctor --config /etc/holdfast/node.toml
systemctl enable --now holdfast
holdfast cluster init
holdfast keys service payments --key /etc/holdfast/payments-key
holdfast keys service notifications --key /etc/holdfast/notifications-key
chown holdfast /etc/holdfast/payments-key /etc/holdfast/notifications-key
cat >/etc/holdfast/payments.env <<END
HOLDFAST_API=http://127.0.0.1:3000
HOLDFAST_NATS=nats://127.0.0.1:4222
HOLDFAST_SERVICE_KEY=/etc/holdfast/payments-key
HOLDFAST_LISTEN=127.0.0.1:6000
HOLDFAST_PUBLIC_URL=https://$DOMAIN
HOLDFAST_PROVIDER=stripe
HOLDFAST_STRIPE_PUBLISHABLE_KEY=$STRIPE_PUBLISHABLE_KEY
HOLDFAST_STRIPE_KEY=$STRIPE_SECRET_KEY
HOLDFAST_WEBHOOK_SECRET=$STRIPE_SIGNING_SECRET
END
cat >/etc/holdfast/notifications.env <<END
HOLDFAST_API=http://127.0.0.1:3000
HOLDFAST_NATS=nats://127.0.0.1:4222
HOLDFAST_SERVICE_KEY=/etc/holdfast/notifications-key
HOLDFAST_LISTEN=127.0.0.1:6001
HOLDFAST_PUBLIC_URL=https://$DOMAIN
HOLDFAST_DATA=/var/lib/holdfast-notifications
HOLDFAST_SMTP=$SMTP
HOLDFAST_FROM="$FROM"
END
systemctl enable --now holdfast-payments holdfast-notifications
curl -fsS --retry 6 --retry-all-errors http://127.0.0.1:6000/readyz
curl -fsS --retry 6 --retry-all-errors http://127.0.0.1:6001/readyz
certbot certonly --non-interactive --agree-tos --email "$HELP" --webroot --webroot-path /var/www/html \
    --domain "$DOMAIN" --deploy-hook 'systemctl reload nginx'
ln -s "/etc/letsencrypt/live/$DOMAIN/fullchain.pem" /etc/nginx/public.pem
ln -s "/etc/letsencrypt/live/$DOMAIN/privkey.pem" /etc/nginx/public-key.pem
sed -E "/node-[23].internal/d; s/(node-1|payments).internal/127.0.0.1/; s/tickets.example.org/$DOMAIN/" \
    /usr/share/doc/holdfast/deploy/balancers/nginx.conf >/etc/nginx/conf.d/holdfast.conf
cat >>/etc/nginx/conf.d/holdfast.conf <<END
server {
    listen 80;
    server_name $DOMAIN;
    location /.well-known/acme-challenge/ { root /var/www/html; }
    location / { return 301 https://$DOMAIN\$request_uri; }
}
END
sed -i 's/worker_connections 768/worker_connections 16384/; 1i worker_rlimit_nofile 32768;' /etc/nginx/nginx.conf
systemctl reload nginx
curl -fsS --retry 6 --retry-all-errors "https://$DOMAIN/readyz"
holdfast cluster claim-token
}

old_certificates() {
holdfast cluster raise || test $? = 7
curl -fsS --retry 6 "https://$DOMAIN/healthz"
holdfast events dead list --nats nats://127.0.0.1:4222
sed -i -E '/^(public-url|stripe-publishable-key|help-address|terms-url|privacy-url|cors-origins) /d' /etc/holdfast/node.toml
holdfast certs prepare --authority authority --data /var/lib/holdfast --out /etc/holdfast --days 365
chown holdfast /etc/holdfast/{ca,node,node-key}.pem
}

old_pack() {
(umask 077; tar -C /etc -cf holdfast.tar holdfast)
}

old_unpack() {
tar -C /etc -xf holdfast.tar
rm holdfast.tar
sed -i 's/worker_connections 768/worker_connections 16384/; 1i worker_rlimit_nofile 32768;' /etc/nginx/nginx.conf
}

old_broker() {
systemctl stop nats-server
rm -rf /var/lib/nats/jetstream
cat >/etc/nats-server.conf <<END
server_name: nats-${ME//./-}
listen: $ME:4222
jetstream { store_dir: /var/lib/nats }
cluster { name: holdfast, listen: $ME:6222, routes: [$(list '"nats://%s:6222"')] }
END
systemctl start nats-server
}

old_start() {
sed -i -E '/^(http|peer|operator|trusted-proxies|nats|tls-cert|tls-key|tls-ca) /d' /etc/holdfast/node.toml
cat >>/etc/holdfast/node.toml <<END
http = "$ME:3000"
peer = "$ME:4000"
operator = "$ME:5000"
trusted-proxies = [$(list '"%s"')]
nats = [$(list '"nats://%s:4222"')]
tls-cert = "/etc/holdfast/node.pem"
tls-key = "/etc/holdfast/node-key.pem"
tls-ca = "/etc/holdfast/ca.pem"
END
sed -i -E "s|^(HOLDFAST_API=).*|\1$(list http://%s:3000)|; s|^(HOLDFAST_NATS=).*|\1$(list nats://%s:4222)|" \
    /etc/holdfast/{payments,notifications}.env
cat >/etc/profile.d/holdfast.sh <<END
export HOLDFAST_OPERATOR=$(list %s:5000) HOLDFAST_TLS_CA=/etc/holdfast/ca.pem
export HOLDFAST_TLS_CERT=/etc/holdfast/operator.pem HOLDFAST_TLS_KEY=/etc/holdfast/operator-key.pem
END
. /etc/profile.d/holdfast.sh
certbot certonly --non-interactive --keep-until-expiring --agree-tos --email "$HELP" --webroot --webroot-path /var/www/html \
    --domain "$DOMAIN" --deploy-hook 'systemctl reload nginx'
ln -sf "/etc/letsencrypt/live/$DOMAIN/fullchain.pem" /etc/nginx/public.pem
ln -sf "/etc/letsencrypt/live/$DOMAIN/privkey.pem" /etc/nginx/public-key.pem
sed "s/node-1.internal/$ME/; /node-2.internal/d; /node-3.internal/c $(printf 'server %s:3000 max_fails=0 backup; ' $MACHINES)
    s/payments.internal/127.0.0.1/; s/tickets.example.org/$DOMAIN/" \
    /usr/share/doc/holdfast/deploy/balancers/nginx.conf >/etc/nginx/conf.d/holdfast.conf
cat >>/etc/nginx/conf.d/holdfast.conf <<END
upstream challenges { $(printf 'server %s:80 max_fails=0; ' $MACHINES)}
server {
    listen 80;
    server_name $DOMAIN;
    location /.well-known/acme-challenge/ {
        proxy_pass http://challenges;
        proxy_connect_timeout 2s;
        proxy_next_upstream error timeout http_404;
    }
    location / { return 301 https://$DOMAIN\$request_uri; }
}
END
systemctl enable holdfast holdfast-payments holdfast-notifications
systemctl restart holdfast
systemctl reload nginx
systemctl restart holdfast-payments holdfast-notifications
curl -fsS --retry 6 --retry-all-errors http://127.0.0.1:6000/readyz http://127.0.0.1:6001/readyz
}

old_add() {
for machine in $MACHINES; do [ $machine = $ME ] || holdfast cluster add $machine:5000 --wait 600; done
until holdfast cluster status --json | grep -q '"faults_tolerated_now":1'; do sleep 1; done
curl -fsS --retry 6 "https://$DOMAIN/healthz"
}
