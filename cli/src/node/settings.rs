//! The settings of a node: flags, `HOLDFAST_*` variables, or a TOML file, all with the same names.
//!
//! One struct serves all three, so they cannot diverge. Precedence is flag, variable, file, default. An unknown key in
//! the file is an error that names it.
//!
//! These settings contain no rules of the sale (lock time, limits). Those are policy in the replicated state, so that
//! every node applies the same ones.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use holdfast_api::server::{CertificateFiles, Limits};
use holdfast_api::{CardForm, PasswordCost, Quota, RateLimits, STRIPE_SCRIPT, TrustedProxies};
use holdfast_intake::shop;
use holdfast_ledger::entities::{ShopSetting, ShopSettings};
use holdfast_raft::caches::CacheBudget;
use holdfast_raft::types::Intent;
use serde::Deserialize;

use crate::addresses::{LISTEN, ListenAddress};
use crate::failure::Failure;
use crate::node::backups::Schedule;
use crate::node::event_broker::EventBroker;
use crate::node::timing::Timing;
use crate::tls::TlsArgs;

pub use crate::node::resolved_settings::{JOIN_ADDRESSES_MAX, Payments, Resolved, host_and_port};

/// The settings of one node. `None`: not set here.
#[derive(Debug, Clone, Default, PartialEq, Eq, Args, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// Data directory; created if missing
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR")]
    pub data: Option<PathBuf>,

    /// Address that clients use [default: 127.0.0.1:3000]
    #[arg(long, env = "HOLDFAST_HTTP", value_name = "ADDR")]
    pub http: Option<ListenAddress>,

    /// Address that the other nodes use [default: 127.0.0.1:4000]
    #[arg(long, env = "HOLDFAST_PEER", value_name = "ADDR")]
    pub peer: Option<ListenAddress>,

    /// Address that operators and joining nodes use [default: 127.0.0.1:5000]
    #[arg(long, env = LISTEN, value_name = "ADDR")]
    pub operator: Option<ListenAddress>,

    /// Address where /metrics, /livez and /readyz are open to everybody, without a certificate; the operators' address
    /// has them too
    #[arg(long, env = "HOLDFAST_METRICS", value_name = "ADDR")]
    pub metrics: Option<ListenAddress>,

    /// Address where clients reach this node from outside, if not at --http
    #[arg(long, env = "HOLDFAST_HTTP_ADVERTISE", value_name = "HOST:PORT")]
    pub http_advertise: Option<String>,

    /// Address where peers reach this node from outside, if not at --peer
    #[arg(long, env = "HOLDFAST_PEER_ADVERTISE", value_name = "HOST:PORT")]
    pub peer_advertise: Option<String>,

    /// Public URL of the service: decides whether cookies are Secure [default: the shop's setting, or else http:// and the
    /// address of --http]
    #[arg(long, env = "HOLDFAST_PUBLIC_URL", value_name = "URL")]
    pub public_url: Option<String>,

    /// Certificate chain (PEM) for clients: --http then speaks HTTPS and HTTP/2. It is reloaded when it changes
    #[arg(long, env = "HOLDFAST_HTTP_TLS_CERT", value_name = "FILE")]
    pub http_tls_cert: Option<PathBuf>,

    /// The key of that certificate
    #[arg(long, env = "HOLDFAST_HTTP_TLS_KEY", value_name = "FILE")]
    pub http_tls_key: Option<PathBuf>,

    /// Proxies that are trusted to report the client address in Forwarded or X-Forwarded-For: addresses or networks
    /// such as 10.0.0.0/8
    #[arg(long, env = "HOLDFAST_TRUSTED_PROXIES", value_delimiter = ',', value_name = "NETWORK")]
    pub trusted_proxies: Option<Vec<String>>,

    /// Requests per minute allowed from one client address [default: 6000]
    #[arg(long, env = "HOLDFAST_REQUESTS_PER_VISITOR", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub requests_per_visitor: Option<u32>,

    /// Sign-ins, sign-ups and emails per minute allowed from one client address [default: 60]
    #[arg(long, env = "HOLDFAST_SIGN_INS_PER_VISITOR", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub sign_ins_per_visitor: Option<u32>,

    /// Places in anonymous waiting rooms per minute allowed for one client address [default: 300, or
    /// --sign-ins-per-visitor if that is higher]
    #[arg(long, env = "HOLDFAST_ROOM_TOKENS_PER_VISITOR", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub room_tokens_per_visitor: Option<u32>,

    /// Writes per minute allowed for one account [default: 1200]
    #[arg(long, env = "HOLDFAST_WRITES_PER_ACCOUNT", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub writes_per_account: Option<u32>,

    /// Password attempts allowed for one account in five minutes [default: 30]
    #[arg(long, env = "HOLDFAST_GUESSES_PER_ACCOUNT", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub guesses_per_account: Option<u32>,

    /// Idle timeout of client connections, in seconds; it must be longer than the load balancer's [default: 90]
    #[arg(long, env = "HOLDFAST_IDLE_TIMEOUT_S", value_name = "SECONDS", value_parser = clap::value_parser!(u32).range(1..=86_400))]
    pub idle_timeout_s: Option<u32>,

    /// Memory for the storage's caches and write buffers together, in MiB [default: 520]
    #[arg(long, env = "HOLDFAST_CACHE_MIB", value_name = "MIB")]
    pub cache_mib: Option<u32>,

    /// Time for which a node that is stopped or removed fails /readyz and still serves, in seconds, so that a load
    /// balancer notices [default: 8 with --trusted-proxies, else 0]
    #[arg(long, env = "HOLDFAST_DRAIN_S", value_name = "SECONDS")]
    pub drain_s: Option<u16>,

    /// Origins of other sites whose scripts may use the API with their visitors' sessions, such as
    /// `https://shop.example` [default: the shop's setting]
    #[arg(long, env = "HOLDFAST_CORS_ORIGINS", value_delimiter = ',', value_name = "ORIGIN")]
    pub cors_origins: Option<Vec<String>>,

    /// Email address or https:// page where buyers reach a person; all pages name it [default: the shop's setting]
    #[arg(long, env = "HOLDFAST_HELP_ADDRESS", value_name = "ADDRESS")]
    pub help_address: Option<String>,

    /// Page with the terms of the sale; all pages link to it [default: the shop's setting]
    #[arg(long, env = "HOLDFAST_TERMS_URL", value_name = "URL")]
    pub terms_url: Option<String>,

    /// Page with the shop's privacy notice; all pages link to it [default: the shop's setting]
    #[arg(long, env = "HOLDFAST_PRIVACY_URL", value_name = "URL")]
    pub privacy_url: Option<String>,

    /// Font files or directories for scripts that the PDF's built-in font lacks; the system's fonts come after them
    #[arg(long, env = "HOLDFAST_FONTS", value_delimiter = ',', value_name = "PATH")]
    pub fonts: Option<Vec<PathBuf>>,
    /// Directory with Fluent files, such as fr.ftl, that add languages or change texts
    #[arg(long, env = "HOLDFAST_LANGUAGES", value_name = "DIR")]
    pub languages: Option<PathBuf>,

    /// Bootstrap a new cluster with this node alone; ignored if the directory belongs to a cluster. Without this and
    /// --join, a new node waits for `holdfast cluster init` or `add`
    #[arg(long, env = "HOLDFAST_BOOTSTRAP", num_args = 0..=1, default_missing_value = "true", value_name = "BOOL")]
    pub bootstrap: Option<bool>,

    /// Join the cluster that responds at one of these operator addresses; ignored if the data directory belongs to a
    /// cluster
    #[arg(long, env = "HOLDFAST_JOIN", value_delimiter = ',', value_name = "OPERATOR_ADDR")]
    pub join: Option<Vec<String>>,

    /// Token for joining, from `holdfast cluster token`, if the nodes require one
    #[arg(long, env = "HOLDFAST_JOIN_TOKEN", hide_env_values = true, value_name = "TOKEN")]
    pub join_token: Option<String>,

    /// Require a single-use token from nodes that join through this one; `holdfast cluster add` and `init` supply their
    /// own
    #[arg(long, env = "HOLDFAST_REQUIRE_JOIN_TOKEN", num_args = 0..=1, default_missing_value = "true", value_name = "BOOL")]
    pub require_join_token: Option<bool>,

    /// Join as a permanent learner: it serves stale reads and never votes
    #[arg(long, env = "HOLDFAST_LEARNER", num_args = 0..=1, default_missing_value = "true", value_name = "BOOL")]
    pub learner: Option<bool>,

    /// Joined nodes become voters while there are fewer voters than this; set at bootstrap [default: 3]
    #[arg(long, env = "HOLDFAST_VOTERS_TARGET", value_name = "N", value_parser = clap::value_parser!(u32).range(1..=9))]
    pub voters_target: Option<u32>,

    /// Interval of the leader's heartbeats; it must exceed the round trip between two nodes [default: 250, or a quarter
    /// of --election-timeout-ms]
    #[arg(long, env = "HOLDFAST_HEARTBEAT_MS", value_name = "MS")]
    pub heartbeat_ms: Option<u32>,

    /// A silent leader is replaced after 1.5 to 2 times this [default: four heartbeats]
    #[arg(long, env = "HOLDFAST_ELECTION_TIMEOUT_MS", value_name = "MS")]
    pub election_timeout_ms: Option<u32>,

    /// Allow --peer and --operator to listen beyond loopback although they are not encrypted
    #[arg(long, env = "HOLDFAST_INSECURE", num_args = 0..=1, default_missing_value = "true", value_name = "BOOL")]
    pub insecure: Option<bool>,

    /// Memory for hashing one password (argon2id) [default: 19456]
    #[arg(long, env = "HOLDFAST_PASSWORD_MEMORY_KIB", value_name = "KIB", value_parser = clap::value_parser!(u32).range(8..=1_048_576))]
    pub password_memory_kib: Option<u32>,

    /// Passes over that memory [default: 2]
    #[arg(long, env = "HOLDFAST_PASSWORD_PASSES", value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    pub password_passes: Option<u32>,

    /// NATS servers that events are relayed to, such as nats://127.0.0.1:4222
    #[arg(long, env = "HOLDFAST_NATS", hide_env_values = true, value_delimiter = ',', value_name = "URL")]
    pub nats: Option<Vec<String>>,

    /// The node's certificate, its key and the CA certificates; flags of all commands
    #[arg(skip)]
    pub tls_cert: Option<PathBuf>,
    #[arg(skip)]
    pub tls_key: Option<PathBuf>,
    #[arg(skip)]
    pub tls_ca: Option<PathBuf>,

    /// Credentials file for NATS
    #[arg(long, env = "HOLDFAST_NATS_CREDENTIALS", value_name = "FILE")]
    pub nats_credentials: Option<PathBuf>,

    /// CA certificates (PEM) for verifying NATS, instead of the system's; TLS is then required
    #[arg(long, env = "HOLDFAST_NATS_CA", value_name = "FILE")]
    pub nats_ca: Option<PathBuf>,

    /// Back the state up to this directory or s3://bucket/prefix regularly, and archive the log there, while this node
    /// leads
    #[arg(long, env = "HOLDFAST_BACKUP_TO", value_name = "STORE")]
    pub backup_to: Option<String>,

    /// Time between two backups, in seconds [default: 3600]
    #[arg(long, env = "HOLDFAST_BACKUP_INTERVAL_S", value_name = "SECONDS", value_parser = clap::value_parser!(u32).range(1..=31_536_000))]
    pub backup_interval_s: Option<u32>,

    /// Number of restorable backups that are kept; older ones are removed after each backup [default: all]
    #[arg(long, env = "HOLDFAST_BACKUP_KEEP", value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub backup_keep: Option<u32>,

    /// Time between two uploads of new log entries to the store of --backup-to, in milliseconds; 0 turns the log archive
    /// off [default: 2000]
    #[arg(long, env = "HOLDFAST_ARCHIVE_INTERVAL_MS", value_name = "MILLISECONDS")]
    pub archive_interval_ms: Option<u32>,

    /// Process payments in this node with the sandbox provider, leave them to `holdfast payments`, or take none
    /// [default: beside while the shop is local; with --nats: stripe]
    #[arg(long, env = "HOLDFAST_PAYMENTS", value_enum, value_name = "WHERE")]
    pub payments: Option<Payments>,

    /// Publishable key of Stripe, if `holdfast payments` uses it: the order's page then has Stripe's card form, not the
    /// sandbox's cards [default: the shop's setting]
    #[arg(long, env = "HOLDFAST_STRIPE_PUBLISHABLE_KEY", value_name = "pk_…")]
    pub stripe_publishable_key: Option<String>,

    /// Certificate (PEM) with which a proxy serves the shop. The node only reports it when it is about to expire
    #[arg(long, env = "HOLDFAST_PROXY_CERT", value_name = "FILE")]
    pub proxy_cert: Option<PathBuf>,

    /// File with the digest of the shop.toml that this machine runs with, which `holdfast cluster status` compares
    #[arg(long, env = "HOLDFAST_DIGEST_FILE", hide = true, value_name = "FILE")]
    pub digest_file: Option<PathBuf>,

    /// URL of the script of Stripe's card form
    #[arg(long, env = "HOLDFAST_STRIPE_SCRIPT", hide = true, value_name = "URL")]
    pub stripe_script: Option<String>,
}

/// Returns the files of the certificate for clients: both are named, or none.
fn public_certificate(cert: Option<PathBuf>, key: Option<PathBuf>) -> Result<Option<CertificateFiles>, Failure> {
    match (cert, key) {
        (Some(cert), Some(key)) => Ok(Some(CertificateFiles { cert, key })),
        (None, None) => Ok(None),
        _ => Err(Failure::usage("--http-tls-cert and --http-tls-key: both are needed, or none of them")),
    }
}

/// The default drain time behind a load balancer. HAProxy's default checks take up to 6 s to notice.
const DRAIN_BEHIND_BALANCER_S: u16 = 8;

/// Size limit of the configuration file, in bytes.
const CONFIG_BYTES_MAX: u64 = 1 << 20;

impl Settings {
    /// Reads a TOML file whose keys are the flags' names.
    pub fn read(path: &Path) -> Result<Settings, Failure> {
        let to_failure =
            |error: &dyn std::fmt::Display| Failure::usage(format!("--config {}: {error}", path.display()));
        let length = std::fs::metadata(path).map_err(|error| to_failure(&error))?.len();
        if length > CONFIG_BYTES_MAX {
            return Err(to_failure(&format!("longer than {CONFIG_BYTES_MAX} bytes")));
        }
        let text = std::fs::read_to_string(path).map_err(|error| to_failure(&error))?;
        toml::from_str::<Settings>(&text).map_err(|error| {
            let line = error.span().map(|span| text[..span.start.min(text.len())].matches('\n').count() + 1);
            match line {
                Some(line) => to_failure(&format!("line {line}: {}", error.message())),
                None => to_failure(&error.message()),
            }
        })
    }

    /// Returns these settings, completed by those of `below`.
    pub fn over(self, below: Settings) -> Settings {
        Settings {
            data: self.data.or(below.data),
            http: self.http.or(below.http),
            peer: self.peer.or(below.peer),
            operator: self.operator.or(below.operator),
            metrics: self.metrics.or(below.metrics),
            http_advertise: self.http_advertise.or(below.http_advertise),
            peer_advertise: self.peer_advertise.or(below.peer_advertise),
            public_url: self.public_url.or(below.public_url),
            http_tls_cert: self.http_tls_cert.or(below.http_tls_cert),
            http_tls_key: self.http_tls_key.or(below.http_tls_key),
            trusted_proxies: self.trusted_proxies.or(below.trusted_proxies),
            requests_per_visitor: self.requests_per_visitor.or(below.requests_per_visitor),
            sign_ins_per_visitor: self.sign_ins_per_visitor.or(below.sign_ins_per_visitor),
            room_tokens_per_visitor: self.room_tokens_per_visitor.or(below.room_tokens_per_visitor),
            writes_per_account: self.writes_per_account.or(below.writes_per_account),
            guesses_per_account: self.guesses_per_account.or(below.guesses_per_account),
            idle_timeout_s: self.idle_timeout_s.or(below.idle_timeout_s),
            cache_mib: self.cache_mib.or(below.cache_mib),
            drain_s: self.drain_s.or(below.drain_s),
            cors_origins: self.cors_origins.or(below.cors_origins),
            help_address: self.help_address.or(below.help_address),
            terms_url: self.terms_url.or(below.terms_url),
            privacy_url: self.privacy_url.or(below.privacy_url),
            fonts: self.fonts.or(below.fonts),
            languages: self.languages.or(below.languages),
            bootstrap: self.bootstrap.or(below.bootstrap),
            join: self.join.or(below.join),
            learner: self.learner.or(below.learner),
            join_token: self.join_token.or(below.join_token),
            require_join_token: self.require_join_token.or(below.require_join_token),
            voters_target: self.voters_target.or(below.voters_target),
            heartbeat_ms: self.heartbeat_ms.or(below.heartbeat_ms),
            election_timeout_ms: self.election_timeout_ms.or(below.election_timeout_ms),
            insecure: self.insecure.or(below.insecure),
            password_memory_kib: self.password_memory_kib.or(below.password_memory_kib),
            password_passes: self.password_passes.or(below.password_passes),
            nats: self.nats.or(below.nats),
            nats_credentials: self.nats_credentials.or(below.nats_credentials),
            nats_ca: self.nats_ca.or(below.nats_ca),
            payments: self.payments.or(below.payments),
            stripe_publishable_key: self.stripe_publishable_key.or(below.stripe_publishable_key),
            proxy_cert: self.proxy_cert.or(below.proxy_cert),
            digest_file: self.digest_file.or(below.digest_file),
            stripe_script: self.stripe_script.or(below.stripe_script),
            tls_cert: self.tls_cert.or(below.tls_cert),
            tls_key: self.tls_key.or(below.tls_key),
            tls_ca: self.tls_ca.or(below.tls_ca),
            backup_to: self.backup_to.or(below.backup_to),
            backup_interval_s: self.backup_interval_s.or(below.backup_interval_s),
            backup_keep: self.backup_keep.or(below.backup_keep),
            archive_interval_ms: self.archive_interval_ms.or(below.archive_interval_ms),
        }
    }

    /// Fills in the defaults and checks the settings, also against each other.
    pub fn resolve(self) -> Result<Resolved, Failure> {
        let rate_limits = self.rate_limits();
        let shop = self.shop()?;
        let listen = |flag: &str, typed: &Option<ListenAddress>, port: u16| match typed {
            Some(typed) => typed.resolve(flag),
            None => Ok(SocketAddr::from(([127, 0, 0, 1], port))),
        };
        let name = |typed: &Option<ListenAddress>| typed.as_ref().and_then(ListenAddress::name);
        let has_balancer = self.trusted_proxies.as_ref().is_some_and(|proxies| !proxies.is_empty());
        let drain_s = self.drain_s.unwrap_or(if has_balancer { DRAIN_BEHIND_BALANCER_S } else { 0 });
        let trusted_proxies = TrustedProxies::parse(&self.trusted_proxies.unwrap_or_default());
        let http_tls = public_certificate(self.http_tls_cert, self.http_tls_key)?;
        let cost = PasswordCost::default();
        let bus = match self.nats.filter(|urls| !urls.is_empty()) {
            Some(urls) => EventBroker::Nats { urls, credentials: self.nats_credentials, ca: self.nats_ca },
            None => EventBroker::Nowhere,
        };
        let payments = if bus == EventBroker::Nowhere { Payments::Beside } else { Payments::Stripe };
        let tls = TlsArgs { tls_cert: self.tls_cert, tls_key: self.tls_key, tls_ca: self.tls_ca }.files()?;
        let interval_s = self.backup_interval_s.unwrap_or(3_600).max(1);
        let keep = self.backup_keep.map(|keep| keep.max(1));
        let archive_ms = Some(self.archive_interval_ms.unwrap_or(2_000)).filter(|ms| *ms > 0);
        let resolved = Resolved {
            tls,
            data: self.data.ok_or_else(|| Failure::usage("--data: the node's data directory must be given"))?,
            http: listen("--http", &self.http, 3000)?,
            peer: listen("--peer", &self.peer, 4000)?,
            operator: listen("--operator", &self.operator, 5000)?,
            operator_name: name(&self.operator).and_then(|name| Some(name.rsplit_once(':')?.0.into())),
            metrics: self.metrics.map(|typed| typed.resolve("--metrics")).transpose()?,
            http_advertise: self.http_advertise.or(name(&self.http)),
            peer_advertise: self.peer_advertise.or(name(&self.peer)),
            http_tls,
            trusted_proxies: trusted_proxies.map_err(|error| Failure::usage(format!("--trusted-proxies {error}")))?,
            rate_limits,
            caches: self.cache_mib.map_or(CacheBudget::DEFAULT, CacheBudget),
            drain: Duration::from_secs(drain_s.into()),
            idle_timeout: self.idle_timeout_s.map_or(Limits::default().head_wait, |s| Duration::from_secs(s.into())),
            shop,
            fonts: self.fonts.unwrap_or_default(),
            languages: self.languages,
            bootstrap: self.bootstrap.unwrap_or(false),
            join: self.join.unwrap_or_default(),
            join_token: self.join_token,
            require_join_token: self.require_join_token.unwrap_or(false),
            intent: if self.learner.unwrap_or(false) { Intent::Learner } else { Intent::Voter },
            voters_target: self.voters_target.unwrap_or(3),
            follows_every_clock_step: false,
            timing: Timing::resolve(self.heartbeat_ms, self.election_timeout_ms)?,
            payments: self.payments.unwrap_or(payments),
            has_default_sandbox: self.payments.is_none() && payments == Payments::Beside,
            backups: self.backup_to.map(|to| Schedule {
                to,
                interval: Duration::from_secs(interval_s.into()),
                keep: keep.map(|keep| keep as usize),
                archive_interval: archive_ms.map(|ms| Duration::from_millis(ms.into())),
            }),
            bus,
            proxy_cert: self.proxy_cert,
            digest_file: self.digest_file,
            card_script: self.stripe_script.unwrap_or(STRIPE_SCRIPT.into()),
            password_cost: PasswordCost {
                memory_kib: self.password_memory_kib.unwrap_or(cost.memory_kib),
                passes: self.password_passes.unwrap_or(cost.passes),
            },
        };
        resolved.check(self.insecure.unwrap_or(false))?;
        Ok(resolved)
    }

    /// Returns the flags that apply in place of the shop's settings, in the form that the ledger stores.
    fn shop(&self) -> Result<ShopSettings, Failure> {
        let origins = self.cors_origins.as_ref().filter(|origins| !origins.is_empty()).map(|origins| origins.join(","));
        let mut flags = ShopSettings::default();
        for (setting, typed) in [
            (ShopSetting::PublicUrl, &self.public_url),
            (ShopSetting::PublishableKey, &self.stripe_publishable_key),
            (ShopSetting::HelpAddress, &self.help_address),
            (ShopSetting::TermsUrl, &self.terms_url),
            (ShopSetting::PrivacyUrl, &self.privacy_url),
            (ShopSetting::CorsOrigins, &origins),
        ] {
            let Some(typed) = typed else { continue };
            let is_url = typed.starts_with("http://") || typed.starts_with("https://");
            let value = match shop::read(setting, typed) {
                Ok(value) => value,
                // The flag takes more than the ledger does, such as a container's name with an underscore.
                Err(_) if setting == ShopSetting::PublicUrl && is_url => typed.clone(),
                Err(error) => return Err(Failure::usage(format!("--{}: {error}", setting.flag()))),
            };
            flags.0.insert(setting, value);
        }
        if let (Some(key), Some(script)) = (flags.get(ShopSetting::PublishableKey), &self.stripe_script) {
            CardForm::new(key, script).map_err(|error| Failure::usage(format!("--stripe-script {error}")))?;
        }
        Ok(flags)
    }

    fn rate_limits(&self) -> RateLimits {
        let usual = RateLimits::default();
        let quota = |typed: Option<u32>, usual: Quota| Quota { requests: typed.unwrap_or(usual.requests), ..usual };
        let sign_ins = self.sign_ins_per_visitor.filter(|sign_ins| *sign_ins > usual.room_tokens.requests);
        RateLimits {
            per_address: quota(self.requests_per_visitor, usual.per_address),
            credentials: quota(self.sign_ins_per_visitor, usual.credentials),
            room_tokens: quota(self.room_tokens_per_visitor.or(sign_ins), usual.room_tokens),
            per_account: quota(self.writes_per_account, usual.per_account),
            guesses: quota(self.guesses_per_account, usual.guesses),
            ..usual
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Settings, Failure> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), text).unwrap();
        Settings::read(file.path())
    }

    #[test]
    fn the_file_uses_the_flags_names_and_the_flags_win() {
        let file = read("data = '/srv/a'\nhttp = '127.0.0.1:1'\nvoters-target = 5\njoin = ['127.0.0.1:2']").unwrap();
        let flags = Settings { http: Some("127.0.0.1:9".parse().unwrap()), ..Settings::default() };
        let resolved = flags.over(file).resolve().unwrap();
        assert_eq!(resolved.http.port(), 9);
        assert_eq!(resolved.data, Path::new("/srv/a"));
        assert_eq!(resolved.voters_target, 5);
        assert_eq!(resolved.join, ["127.0.0.1:2"]);
    }

    #[test]
    fn with_a_broker_prices_are_checked_unless_told_otherwise() {
        let payments = |text: &str| read(&format!("data = 'a'\n{text}")).unwrap().resolve().unwrap().payments;
        assert_eq!(payments(""), Payments::Beside);
        assert_eq!(payments("nats = ['nats://127.0.0.1:4222']"), Payments::Stripe);
        assert_eq!(payments("nats = ['nats://127.0.0.1:4222']\npayments = 'elsewhere'"), Payments::Elsewhere);
    }

    #[test]
    fn an_unknown_key_is_named() {
        let error = read("data = 'a'\nvoter-target = 3").unwrap_err();
        assert_eq!(error.exit, crate::failure::Exit::Usage);
        assert!(error.message.contains("voter-target"), "{error}");
        assert!(error.message.contains("line 2"), "{error}");
    }

    #[test]
    fn settings_that_contradict_each_other_name_the_flag() {
        let settings = |text: &str| read(&format!("data = 'a'\n{text}")).unwrap().resolve();
        for (text, flag) in [
            ("peer = '10.0.0.1:4000'", "--peer"),
            ("operator = '10.0.0.1:4000'", "--operator"),
            ("http = '0.0.0.0:3000'", "--http-advertise"),
            ("bootstrap = true\njoin = ['a:1']", "--bootstrap"),
            ("join = ['nowhere']", "--join"),
            ("join = ['nowhere:0']", "--join"),
            ("voters-target = 0", "--voters-target"),
            ("password-passes = 0", "--password-passes"),
            ("public-url = 'example.org'", "--public-url"),
            ("cors-origins = ['*']", "--cors-origins"),
            ("help-address = 'help'", "--help-address"),
            ("terms-url = 'http://tickets.example/terms'", "--terms-url"),
            ("stripe-publishable-key = 'sk_live_7'", "--stripe-publishable-key"),
            ("cors-origins = ['https://shop.example/cart']", "--cors-origins"),
        ] {
            let error = settings(text).unwrap_err();
            assert!(error.message.contains(flag), "{text}: {error}");
        }
        assert!(settings("peer = '10.0.0.1:4000'\ninsecure = true").is_ok());
        assert!(Settings::default().resolve().unwrap_err().message.contains("--data"));
    }
}
