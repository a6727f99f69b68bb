//! Where a machine that `setup` has made keeps its files.

pub const PROGRAM: &str = "/usr/bin/holdfast";
pub const SHOP_FILE: &str = "/etc/holdfast/shop.toml";
pub const DATA: &str = "/var/lib/holdfast";
/// The state of `setup`, its lock, and the copies of files that it has replaced.
pub const OWN: &str = "/var/lib/holdfast-setup";
/// The `shop.toml` that this machine runs with, which an edit of that file leaves as it is.
pub const APPLIED_FILE: &str = "/var/lib/holdfast-setup/applied.toml";
pub const BROKER_DATA: &str = "/var/lib/nats";

pub const NODE_CONFIG: &str = "/etc/holdfast/generated/node.toml";
pub const NODE_VARIABLES: &str = "/etc/holdfast/generated/node.env";
pub const PAYMENTS_VARIABLES: &str = "/etc/holdfast/generated/payments.env";
pub const NOTIFICATIONS_VARIABLES: &str = "/etc/holdfast/generated/notifications.env";
pub const OPERATOR_VARIABLES: &str = "/etc/holdfast/generated/operator.env";
pub const BROKER_CONFIG: &str = "/etc/holdfast/generated/nats.conf";
pub const NGINX_CONFIG: &str = "/etc/holdfast/generated/nginx.conf";
pub const PROMETHEUS_CONFIG: &str = "/etc/holdfast/generated/prometheus.yml";
/// The digest of the `shop.toml` that this machine runs with.
pub const DIGEST: &str = "/etc/holdfast/generated/digest";

pub const AUTHORITY: &str = "/etc/holdfast/authority";
pub const AUTHORITY_CERT: &str = "/etc/holdfast/authority/ca.pem";
pub const AUTHORITY_CLUSTER: &str = "/etc/holdfast/authority/cluster-id";
pub const AUTHORITY_KEY: &str = "/etc/holdfast/authority/ca-key.pem";
pub const CA: &str = "/etc/holdfast/ca.pem";
pub const NODE_CERT: &str = "/etc/holdfast/node.pem";
pub const NODE_KEY: &str = "/etc/holdfast/node-key.pem";
pub const OPERATOR_CERT: &str = "/etc/holdfast/operator.pem";
pub const OPERATOR_KEY: &str = "/etc/holdfast/operator-key.pem";
pub const PAYMENTS_KEY: &str = "/etc/holdfast/payments-key";
pub const NOTIFICATIONS_KEY: &str = "/etc/holdfast/notifications-key";
/// The public certificate: a link to certbot's, or a copy of another machine's.
pub const PUBLIC_CERT: &str = "/etc/holdfast/nginx.pem";
pub const PUBLIC_KEY: &str = "/etc/holdfast/nginx-key.pem";
/// A copy of that certificate, which the node may read.
pub const WATCHED_CERT: &str = "/etc/holdfast/generated/public.pem";
pub const WEBROOT: &str = "/var/www/html";
