#!/bin/bash
# Stands in for certbot. Like Let's Encrypt, it fetches a file through the domain before it issues a certificate.
set -eu

while [ $# -gt 0 ]; do
    case $1 in
    certonly | --non-interactive | --keep-until-expiring | --agree-tos | --webroot) ;;
    --email | --deploy-hook) shift ;;
    --domain) domain=$2 && shift ;;
    --webroot-path) webroot=$2 && shift ;;
    *) echo "certbot: error: unrecognized arguments: $1" >&2 && exit 2 ;;
    esac
    shift
done
echo "$domain" >>/var/log/certbot-attempts
path=.well-known/acme-challenge/$RANDOM
echo token | install -D -m 0644 /dev/stdin "$webroot/$path"
[ "$(curl -fsS "http://$domain/$path")" = token ]
install -D -m 0600 /desk/public.pem "/etc/letsencrypt/live/$domain/privkey.pem"
install -D -m 0644 /desk/public.pem "/etc/letsencrypt/live/$domain/fullchain.pem"
