# What surrounds the commands of docs/selling/FIRST-SALE.md: test doubles for Debian's packages, and the steps that an organiser
# takes in a browser. /desk has the package, nginx, nats-server, the shop's certificate, and `mails/`.

# Installs the packages of the page, with the files and users that Debian 13 gives them, and starts nginx as Debian does.
apt-get() {
    [ "$*" != update ] || return 0
    [ "$1 $2" = 'install -y' ]
    for package in "${@:3}"; do
        case $package in
        ./holdfast_*.deb) PATH=/usr/local/bin:$PATH dpkg --install "$package" ;;
        nats-server)
            id nats || useradd --system --user-group nats
            install /desk/nats-server /usr/sbin/
            printf 'host: 127.0.0.1\nport: 4222\n' >/etc/nats-server.conf
            ;;
        nginx)
            rm -rf /etc/nginx
            mkdir -p /etc/nginx/conf.d /var/www/html /var/lib/nginx /var/log/nginx
            install /desk/nginx /usr/sbin/
            printf '%s\n' 'user www-data;' 'pid /run/nginx.pid;' 'error_log /var/log/nginx/error.log;' \
                'events { worker_connections 768; }' \
                'http { include /etc/nginx/conf.d/*.conf; server { listen 80 default_server; root /var/www/html; } }' \
                >/etc/nginx/nginx.conf
            /usr/sbin/nginx
            ;;
        certbot | curl | systemd-timesyncd) ;;
        *) echo "E: Unable to locate package $package" >&2 && return 100 ;;
        esac
    done
}

# Debian's two services run by the commands of their units. Ours are left to systemctl.py.
systemctl() {
    case $* in
    'start nats-server' | 'restart nats-server')
        : >/var/log/nats.log
        setpriv --reuid nats --regid nats --clear-groups /usr/sbin/nats-server -c /etc/nats-server.conf >/var/log/nats.log 2>&1 &
        echo $! >/run/nats-server.pid
        until grep -q 'Server is ready' /var/log/nats.log; do kill -0 $!; sleep 0.1; done
        ;;
    'enable systemd-time-wait-sync') ;;
    'reload nginx') /usr/sbin/nginx -s reload ;;
    *) /usr/local/bin/systemctl "$@" ;;
    esac
}

# passes_challenge DOMAIN WEBROOT: fetches a file as Let's Encrypt does before it issues or renews a certificate.
passes_challenge() {
    local path=.well-known/acme-challenge/$RANDOM
    echo token | install -D -m 0644 /dev/stdin "$2/$path"
    [ "$(curl -fsS "http://$1/$path")" = token ]
}

certbot() {
    local domain webroot
    while [ $# -gt 0 ]; do
        case $1 in
        certonly | --non-interactive | --keep-until-expiring | --agree-tos | --webroot) ;;
        --email | --deploy-hook) shift ;;
        --domain) domain=$2 && shift ;;
        --webroot-path) webroot=$2 && shift ;;
        *) echo "certbot: error: unrecognized arguments: $1" >&2 && return 2 ;;
        esac
        shift
    done
    passes_challenge "$domain" "$webroot"
    install -D -m 0600 /desk/public.pem "/etc/letsencrypt/live/$domain/privkey.pem"
    install -D -m 0644 /desk/public.pem "/etc/letsencrypt/live/$domain/fullchain.pem"
}

# request WHO METHOD PATH [BODY]: calls the API through nginx, or at $SHOP, with the cookies of WHO.
request() {
    curl -sS --fail-with-body --connect-timeout 10 --max-time 40 -b "$1.cookies" -c "$1.cookies" \
        -H 'content-type: application/json' -X "$2" "${SHOP-https://$DOMAIN}/api$3" ${4:+-d "$4"} | tee -a /var/log/responses.log
}

# member NAME: prints a member of a JSON object.
member() {
    python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"
}

# eventually COMMAND…: repeats a command until it succeeds, for two minutes at most.
eventually() {
    for _ in $(seq 120); do
        ! "$@" || return 0
        sleep 1
    done
    echo "still fails: $*" >&2
    return 1
}

checklist_has() {
    request owner GET /operator/go-live | grep "$1"
}

has_email_with_receipt() {
    grep -l "$1" mails/*.eml | xargs -r grep -l tickets.pdf | xargs -r grep -l A-000001 | grep .
}

# Takes the page's steps in the browser through the API, up to a paid ticket with its receipt.
sell_a_ticket() {
    local owner show order
    owner=$(request owner POST /users/signup '{"email":"owner@example.org","password":"correct horse"}' | member id)
    request owner POST /users/claim-operator "{\"token\":\"$(holdfast cluster claim-token --json | member token)\"}"
    request owner PUT /operator/show-policy '{"sellers":"approved","approvalRequired":false,"showsPerOrganiserMax":2000}'
    request owner PUT "/operator/users/$owner/organiser" '{"approved":true}'
    request owner PUT /operator/settings \
        '{"helpAddress":"help@example.org","termsUrl":"https://example.org/terms","privacyUrl":"https://example.org/privacy"}'
    request owner PUT /organisers/me '{"name":"Example Theatre","legalName":"Example Theatre Ltd","address":"1 Stage Road"}'
    request owner POST /operator/test-email '{}'
    show='{"name":"Hamlet","venue":"Example Theatre","startsAt":"2099-06-26T19:00","timeZone":"Europe/London","currency":"GBP"}'
    show=$(request owner POST /shows "$show" | member id)
    request owner POST "/shows/$show/categories" '{"name":"Entry","price":"12.00","capacity":1000,"taxRate":"20"}'
    request owner POST "/shows/$show/publish" '{}'
    echo "$show" >/desk/show

    request buyer POST /users/guest '{}'
    order=$(request buyer POST "/shows/$show/orders" '{"quantity":1}' | member id)
    request buyer POST /payments "{\"orderId\":\"$order\",\"token\":\"pm_card_visa\",\"email\":\"buyer@example.net\"}"
    eventually has_email_with_receipt buyer@example.net
    [ "$(request buyer GET "/orders/$order" | member status)" = complete ]
    request buyer GET "/orders/$order/receipts" | grep '"label":"A-000001".*Example Theatre Ltd'

    for fact in '"sellers":"approved"' '"provider":"stripe_live"' '"status":"accepted"' '"missingLinks":\[\]' '"recent":true'; do
        eventually checklist_has "$fact"
    done
    # A node would respond with 404. The payments service rejects a webhook that has no signature.
    [ "$(curl -s -o /dev/null -w '%{http_code}' -d '{}' "https://$DOMAIN/webhooks/stripe")" = 400 ]
    [ "$(curl -s -o /dev/null -w '%{redirect_url}' "http://$DOMAIN/shows/$show")" = "https://$DOMAIN/shows/$show" ]
    passes_challenge "$DOMAIN" /var/www/html
    [ -z "$(find /etc/holdfast -type f -perm /o=r ! -name node.toml)" ]
}

# The package's scripts call systemctl only on a machine that has booted with systemd.
before_upgrade() {
    mkdir -p /run/systemd/system /run/before
    cp /run/holdfast*.pid /run/before/
}

after_upgrade() {
    for unit in holdfast holdfast-payments holdfast-notifications; do
        [ "$(cat /run/$unit.pid)" != "$(cat /run/before/$unit.pid)" ]
    done
    eventually checklist_has '"provider":"stripe_live"'
}
