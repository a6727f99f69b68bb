//! `shop.toml`: everything that an operator decides. All machines have the same file, and it names none of them.

use std::net::IpAddr;
use std::path::Path;

use holdfast_ledger::entities::ShopSetting;
use holdfast_services::notifications::Sender;
use holdfast_services::notifications::transport::Smtp;
use holdfast_services::payments::stripe::{STRIPE_URL, Stripe};
use object_store::aws::AmazonS3ConfigKey;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use toml::{Table, Value};

use super::variables::Variables;
use crate::backup::store::bucket;
use crate::failure::Failure;
use crate::hex::hex;

const BYTES_MAX: u64 = 1 << 16;
const BROKER_PASSWORD_CHARACTERS_MIN: usize = 16;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Shop {
    pub domain: String,
    /// The address that Let's Encrypt gets.
    pub email: String,
    /// Whether anybody may sell in a new shop. `None`: the operator has not chosen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub marketplace: Option<bool>,
    /// `None` in a shop without a payment provider, whose node has `payments = 'none'`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stripe: Option<StripeKeys>,
    pub mail: Mail,
    pub backups: Backups,
    /// Empty until `setup` has made a password.
    #[serde(default, skip_serializing_if = "Broker::is_unset")]
    pub broker: Broker,
    #[serde(default, skip_serializing_if = "Nginx::is_unset")]
    pub nginx: Nginx,
    /// Further settings of each part, by the names of its flags.
    #[serde(default, skip_serializing_if = "Table::is_empty")]
    pub node: Table,
    #[serde(default, skip_serializing_if = "Table::is_empty")]
    pub payments: Table,
    #[serde(default, skip_serializing_if = "Table::is_empty")]
    pub notifications: Table,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct StripeKeys {
    pub publishable_key: String,
    pub secret_key: String,
    pub signing_secret: String,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mail {
    /// A URL. It may have the login in place of `user` and `password`.
    pub server: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub user: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub password: String,
    pub from: String,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Backups {
    pub store: String,
    /// The `AWS_*` variables, such as `access-key-id` for `AWS_ACCESS_KEY_ID`.
    #[serde(flatten)]
    pub bucket: Table,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Broker {
    pub password: String,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Nginx {
    /// The networks that may name a visitor's address.
    #[serde(default)]
    pub cdn_networks: Vec<String>,
}

impl Broker {
    fn is_unset(&self) -> bool {
        self.password.is_empty()
    }
}

impl Nginx {
    fn is_unset(&self) -> bool {
        self.cdn_networks.is_empty()
    }
}

/// A file's text, which keeps the operator's comments, and its checked settings.
#[derive(Clone)]
pub struct ShopFile {
    pub text: String,
    pub shop: Shop,
}

impl ShopFile {
    pub fn read(path: &Path) -> Result<ShopFile, Failure> {
        let wrong = |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", path.display()));
        if std::fs::metadata(path).map_err(|error| wrong(&error))?.len() > BYTES_MAX {
            return Err(wrong(&format!("longer than {BYTES_MAX} bytes")));
        }
        let text = std::fs::read_to_string(path).map_err(|error| wrong(&error))?;
        ShopFile::parse(text).map_err(|error| wrong(&error))
    }

    pub fn parse(text: String) -> Result<ShopFile, Failure> {
        let mut shop: Shop = toml::from_str(&text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            // The rest of such a message quotes the value, which may be a secret.
            let why = match error.message().starts_with("invalid type") {
                true => "a value of the wrong type; text needs quotes, and true and false have none",
                false => error.message(),
            };
            Failure::usage(format!("line {}: {why}", before.matches('\n').count() + 1))
        })?;
        let domain = shop.domain.trim().to_ascii_lowercase();
        shop.domain = domain.trim_start_matches("https://").trim_end_matches('/').into();
        shop.mail.server = with_scheme(shop.mail.server);
        shop.check()?;
        Ok(ShopFile { text, shop })
    }

    pub fn of(shop: &Shop) -> Result<ShopFile, Failure> {
        ShopFile::parse(shop.to_toml())
    }

    /// Adds the brokers' password if the file has none: that of an earlier file, or else a new one.
    pub fn with_password(self, earlier: Option<&Shop>) -> Result<ShopFile, Failure> {
        if !self.shop.broker.is_unset() {
            return Ok(self);
        }
        let earlier = earlier.map(|shop| &shop.broker).filter(|broker| !broker.is_unset());
        let password = earlier.map_or_else(|| hex(&rand::random::<[u8; 24]>()), |broker| broker.password.clone());
        ShopFile::parse(format!("{}\n\n[broker]\npassword = {}\n", self.text.trim_end(), Value::from(password)))
    }
}

impl Shop {
    pub fn to_toml(&self) -> String {
        toml::to_string(self).expect("the settings are tables of plain values")
    }

    /// Returns a digest of the settings, which comments and their order do not change.
    pub fn digest(&self) -> String {
        let mut settings = serde_json::to_value(self).expect("the settings are tables of plain values");
        settings.sort_all_objects();
        digest(settings.to_string().as_bytes())
    }

    pub fn public_url(&self) -> String {
        format!("https://{}", self.domain)
    }

    /// Returns the mail server's URL with its login.
    pub fn smtp_url(&self) -> String {
        let Mail { server, user, password, .. } = &self.mail;
        match server.split_once("://") {
            Some((scheme, host)) if !user.is_empty() => {
                format!("{scheme}://{}:{}@{host}", percent_encoded(user), percent_encoded(password))
            }
            _ => server.clone(),
        }
    }

    pub fn smtp(&self) -> Result<(Smtp, Sender), Failure> {
        let smtp = Smtp::new(&self.smtp_url()).map_err(|error| wrong("mail.server", error))?;
        Ok((smtp, self.mail.from.parse().map_err(|error| wrong("mail.from", error))?))
    }

    pub fn stripe(&self) -> Result<Option<Stripe>, Failure> {
        let url = self.payments.get("stripe-url").and_then(Value::as_str).unwrap_or(STRIPE_URL);
        let stripe = self.stripe.as_ref().map(|keys| Stripe::new(url, &keys.secret_key));
        stripe.transpose().map_err(|error| wrong("stripe.secret-key", error))
    }

    /// Returns whether it has keys with which Stripe moves real money.
    pub fn is_live(&self) -> Result<bool, Failure> {
        Ok(self.stripe()?.is_some_and(|stripe| stripe.is_live()))
    }

    fn check_stripe(&self) -> Result<(), Failure> {
        let Some(keys) = &self.stripe else {
            let is_intended = self.node.get("payments").and_then(Value::as_str) == Some("none");
            let rule = "it is missing. A shop without cards has `payments = 'none'` under [node] instead";
            return if is_intended { Ok(()) } else { Err(wrong("stripe", rule)) };
        };
        if !["sk_", "rk_"].iter().any(|prefix| keys.secret_key.starts_with(prefix)) {
            return Err(wrong("stripe.secret-key", "not a secret key: one begins with sk_ or rk_"));
        }
        let key = &keys.publishable_key;
        let matches = self.stripe()?.map(|stripe| stripe.check_publishable(key));
        matches.transpose().map_err(|error| wrong("stripe.publishable-key", error))?;
        if !ShopSetting::PublishableKey.accepts(key) {
            return Err(wrong("stripe.publishable-key", "it has a character that no key has"));
        }
        if !keys.signing_secret.starts_with("whsec_") || keys.signing_secret.contains(' ') {
            return Err(wrong("stripe.signing-secret", "not a webhook's signing secret: one begins with whsec_"));
        }
        Ok(())
    }

    pub fn bucket_variables(&self) -> Variables {
        as_variables("AWS_", &self.backups.bucket)
    }

    fn check(&self) -> Result<(), Failure> {
        one_line_each("", &Value::try_from(self).expect("the settings are tables of plain values"))?;
        let is_label =
            |label: &str| !label.is_empty() && label.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-');
        if !self.domain.contains('.') || !self.domain.split('.').all(is_label) {
            return Err(wrong("domain", "not a name such as tickets.example.org; write other letters as xn--"));
        }
        holdfast_intake::email::read(&self.email).map_err(|error| wrong("email", error))?;
        self.check_stripe()?;
        if self.mail.user.is_empty() != self.mail.password.is_empty() {
            return Err(wrong("mail", "user and password are both needed, or none of them"));
        }
        self.smtp()?;
        self.check_backups()?;
        let password = &self.broker.password;
        // NATS would take a password that begins with `$2` for a hash.
        if !password.is_empty() && (password.len() < BROKER_PASSWORD_CHARACTERS_MIN || password.starts_with("$2")) {
            let rule = format!("it needs {BROKER_PASSWORD_CHARACTERS_MIN} characters, and must not begin with $2");
            return Err(wrong("broker.password", rule));
        }
        match self.nginx.cdn_networks.iter().find(|network| !is_network(network)) {
            Some(other) => Err(wrong("nginx.cdn-networks", format!("{other} is not a network such as 192.0.2.0/24"))),
            None => Ok(()),
        }
    }

    fn check_backups(&self) -> Result<(), Failure> {
        let Backups { store, bucket } = &self.backups;
        if let Some(name) = bucket.keys().find(|name| !is_bucket_setting(name)) {
            return Err(wrong(&format!("backups.{name}"), "no such setting"));
        }
        if !bucket::is_bucket(store) {
            let is_plain = store.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"/._-".contains(&byte));
            return match store.starts_with('/') && is_plain {
                true => Ok(()),
                false => Err(wrong("backups.store", "neither s3://bucket/prefix nor a path such as /mnt/backups")),
            };
        }
        // Without a key, the client would ask the metadata service of a cloud for one.
        match ["access-key-id", "secret-access-key"].into_iter().find(|name| !bucket.contains_key(*name)) {
            Some(name) => Err(wrong(&format!("backups.{name}"), "a bucket needs it")),
            None => Ok(()),
        }
    }
}

/// Makes a URL of a mail server's bare name. The ports 25 and 587 begin without TLS, and switch to it.
fn with_scheme(server: String) -> String {
    match server.trim() {
        bare if bare.is_empty() || bare.contains("://") => server,
        bare if bare.ends_with(":587") || bare.ends_with(":25") => format!("smtp://{bare}"),
        bare => format!("smtps://{bare}"),
    }
}

fn is_bucket_setting(name: &str) -> bool {
    format!("aws_{}", name.replace('-', "_")).parse::<AmazonS3ConfigKey>().is_ok()
}

fn is_network(text: &str) -> bool {
    let (address, bits) = text.split_once('/').unwrap_or((text, "0"));
    let bits_max = |address: IpAddr| if address.is_ipv4() { 32 } else { 128 };
    address.parse().is_ok_and(|address| bits.parse::<u8>().is_ok_and(|bits| bits <= bits_max(address)))
}

/// Rejects control characters, which the generated files could not hold.
fn one_line_each(name: &str, value: &Value) -> Result<(), Failure> {
    match value {
        Value::String(text) if text.contains(char::is_control) => Err(wrong(
            name.trim_start_matches('.'),
            "it has a control character; a backslash stays as it is only within single quotes",
        )),
        Value::Array(values) => values.iter().try_for_each(|value| one_line_each(name, value)),
        Value::Table(table) => table.iter().try_for_each(|(key, value)| one_line_each(&format!("{name}.{key}"), value)),
        _ => Ok(()),
    }
}

pub fn wrong(setting: &str, why: impl std::fmt::Display) -> Failure {
    Failure::usage(format!("{setting}: {why}"))
}

/// Returns settings as variables: `smtp-connections` becomes `PREFIX_SMTP_CONNECTIONS`.
pub fn as_variables(prefix: &str, settings: &Table) -> Variables {
    fn text(value: &Value) -> String {
        match value {
            Value::String(text) => text.clone(),
            Value::Array(values) => values.iter().map(text).collect::<Vec<_>>().join(","),
            other => other.to_string(),
        }
    }
    let name = |key: &str| format!("{prefix}{}", key.to_ascii_uppercase().replace('-', "_"));
    settings.iter().map(|(key, value)| (name(key), text(value))).collect()
}

pub fn percent_encoded(text: &str) -> String {
    let encoded = |byte: u8| match byte.is_ascii_alphanumeric() {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(encoded).collect()
}

pub fn digest(content: &[u8]) -> String {
    hex(&Sha256::digest(content)[..8])
}

/// Returns the example of the manual.
#[cfg(test)]
pub fn example() -> String {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/operating/SETUP.md");
    std::fs::read_to_string(page).unwrap().split("```toml\n").nth(1).unwrap().split("```").next().unwrap().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_setting_is_named_without_a_secret() {
        for (right, typed, named) in [
            ("'tickets.example.org'", "'tickets.example.org; root /'", "domain"),
            ("'help@example.org'", "'help'", "email"),
            ("'pk_live_of_yours'", "'sk_live_hunter2'", "stripe.publishable-key"),
            ("'pk_live_of_yours'", "'pk_test_1'", "test mode"),
            ("'sk_live_of_yours'", "'k_live_hunter2'", "stripe.secret-key"),
            ("'whsec_of_yours'", "'hunter2'", "stripe.signing-secret"),
            ("'your password'", "\"hunter2\\n\"", "mail.password"),
            ("'your password'", "20202", "needs quotes"),
            ("'your password'", "hunter2", "line "),
            ("'smtps://mail.example.org'", "'https://mail.example.org'", "mail.server"),
            ("'s3://bucket/holdfast'", "'bucket'", "backups.store"),
            ("secret-access-key", "secret-key", "backups.secret-key"),
            ("secret-access-key", "# secret-access-key", "backups.secret-access-key"),
            ("[stripe]", "machines = ['10.0.0.1']\n[stripe]", "machines"),
            ("[stripe]", "[broker]\npassword = 'hunter2'\n[stripe]", "broker.password"),
            ("[stripe]", "[nginx]\ncdn-networks = ['10.0.0.0/33']\n[stripe]", "nginx.cdn-networks"),
        ] {
            let message = ShopFile::parse(example().replace(right, typed)).err().expect(typed).message;
            assert!(message.contains(named) && !message.contains("hunter2") && !message.contains("20202"), "{message}");
        }
    }

    #[test]
    fn a_bare_name_of_the_mail_server_gets_the_scheme_of_its_port() {
        let server =
            |typed| ShopFile::parse(example().replace("smtps://mail.example.org", typed)).unwrap().shop.mail.server;
        assert_eq!(server("mail.example.org"), "smtps://mail.example.org");
        assert_eq!(server("mail.example.org:587"), "smtp://mail.example.org:587");
    }

    #[test]
    fn the_digest_covers_the_settings_and_not_their_form() {
        let digest = |text: String| ShopFile::parse(text).unwrap().shop.digest();
        let typed = example().replace("'tickets.example.org'", "\"https://Tickets.example.org/\"");
        assert_eq!(digest(format!("\u{feff}# Ours\n{typed}").replace('\n', "\r\n")), digest(example()));
        assert_ne!(digest(example().replace("your password", "another")), digest(example()));
    }

    #[test]
    fn the_brokers_password_is_made_once() {
        let file = || ShopFile::parse(example()).unwrap();
        let first = file().with_password(None).unwrap();
        assert!(first.text.starts_with(&example()));
        assert_eq!(file().with_password(Some(&first.shop)).unwrap().text, first.text);
        assert_eq!(first.clone().with_password(None).unwrap().text, first.text);
        assert_ne!(file().with_password(None).unwrap().text, first.text);
    }
}
