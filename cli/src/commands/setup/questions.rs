//! Asks for the settings of a new shop.

use std::path::Path;

use toml::Table;

use super::shop_file::{Backups, Mail, Shop, ShopFile, StripeKeys};
use super::{changes, paths};
use crate::failure::Failure;
use crate::terminal;

/// How often a person may correct an answer at once. An earlier answer may be the wrong one.
const CORRECTIONS_MAX: usize = 2;

/// A question, whether its answer is a secret, and where the answer belongs.
type Question = (&'static str, bool, fn(&mut Shop, &str));

/// The questions that a shop without Stripe skips.
const SECRET_KEY: &str = "Stripe's secret key";
const SIGNING_SECRET: &str = "The webhook's signing secret";

const QUESTIONS: [Question; 14] = [
    ("The shop's domain, such as tickets.example.org", false, |shop, it| shop.domain = it.trim().into()),
    ("Your email address for Let's Encrypt, whose terms you accept", false, |shop, it| shop.email = it.trim().into()),
    ("Stripe's publishable key, or none to sell only by bank transfer", false, set_publishable_key),
    (SECRET_KEY, true, |shop, it| shop.stripe.iter_mut().for_each(|keys| keys.secret_key = it.trim().into())),
    (SIGNING_SECRET, true, |shop, it| shop.stripe.iter_mut().for_each(|keys| keys.signing_secret = it.trim().into())),
    ("The mail server, such as mail.example.org", false, |shop, it| shop.mail.server = it.trim().into()),
    ("Its user", false, |shop, it| {
        shop.mail.user = it.trim().into();
        shop.mail.password = it.trim().into();
    }),
    ("Its password", true, |shop, it| shop.mail.password = it.into()),
    ("The sender, such as Example Theatre <tickets@example.org>", false, |shop, it| shop.mail.from = it.trim().into()),
    ("The bucket for backups, such as s3://bucket/holdfast", false, |shop, it| shop.backups.store = it.trim().into()),
    ("Its endpoint, such as https://s3.example.org", false, |shop, it| set_bucket(shop, "endpoint", it)),
    ("Its region, such as us-east-1", false, |shop, it| set_bucket(shop, "region", it)),
    ("Its access key's id", false, |shop, it| set_bucket(shop, "access-key-id", it)),
    ("Its secret access key", true, |shop, it| set_bucket(shop, "secret-access-key", it)),
];

fn set_publishable_key(shop: &mut Shop, answer: &str) {
    let key = Some(answer.trim()).filter(|key| !key.eq_ignore_ascii_case("none"));
    shop.stripe = key.map(placeholder_keys);
    shop.node = Table::from_iter(key.is_none().then(|| ("payments".into(), "none".into())));
}

fn placeholder_keys(publishable_key: &str) -> StripeKeys {
    let secret_key = if publishable_key.contains("_test_") { "sk_test_1" } else { "sk_live_1" };
    StripeKeys {
        publishable_key: publishable_key.into(),
        secret_key: secret_key.into(),
        signing_secret: "whsec_1".into(),
    }
}

fn set_bucket(shop: &mut Shop, name: &str, answer: &str) {
    shop.backups.bucket.insert(name.into(), answer.trim().into());
}

/// Returns valid settings, which the answers replace one by one. So each answer can be checked at once.
fn placeholders() -> Shop {
    let keys = ["access-key-id", "secret-access-key"].map(|name| (name.to_string(), "1".into()));
    Shop {
        domain: "example.org".into(),
        email: "help@example.org".into(),
        marketplace: None,
        stripe: Some(placeholder_keys("pk_live_1")),
        mail: Mail {
            server: "smtps://example.org".into(),
            user: String::new(),
            password: String::new(),
            from: "help@example.org".into(),
        },
        backups: Backups { store: "s3://bucket".into(), bucket: Table::from_iter(keys) },
        broker: Default::default(),
        nginx: Default::default(),
        node: Table::new(),
        payments: Table::new(),
        notifications: Table::new(),
    }
}

/// Asks for the settings. They are saved even if one is wrong, so that nobody types them twice.
pub fn ask_for_settings(is_new: bool) -> Result<ShopFile, Failure> {
    say!("These settings go into {}, where you can change them.", paths::SHOP_FILE);
    let corrections = if terminal::has_person() { CORRECTIONS_MAX } else { 0 };
    let mut shop = answers(corrections, terminal::ask)?;
    // A script's next line is its consent to a new shop, which must not open that to all sellers.
    if is_new && terminal::has_person() {
        shop.marketplace = is_marketplace(terminal::ask);
    }
    changes::write(&ShopFile { text: shop.to_toml(), shop })?;
    ShopFile::read(Path::new(paths::SHOP_FILE))
}

/// Asks who may sell. `None`: there is no clear answer, so a live shop will require approved sellers.
fn is_marketplace(mut ask: impl FnMut(&str, bool) -> Option<String>) -> Option<bool> {
    let question = "Is this a marketplace, in which anybody may sell tickets without your approval? [yes/no]";
    (0..=CORRECTIONS_MAX).find_map(|_| match ask(question, false)?.trim().to_lowercase().as_str() {
        "yes" | "y" => Some(true),
        "no" | "n" => Some(false),
        _ => None,
    })
}

fn answers(corrections: usize, mut ask: impl FnMut(&str, bool) -> Option<String>) -> Result<Shop, Failure> {
    let ended = || Failure::usage("the input has ended: answer in a terminal, or name a file with --from");
    let mut shop = placeholders();
    for (question, is_secret, set) in QUESTIONS {
        if shop.stripe.is_none() && [SECRET_KEY, SIGNING_SECRET].contains(&question) {
            continue;
        }
        let was_valid = ShopFile::of(&shop).is_ok();
        let question = format!("{question}{}:", if is_secret { " (not shown)" } else { "" });
        for attempt in 0..=corrections {
            set(&mut shop, &ask(&question, is_secret).ok_or_else(ended)?);
            match ShopFile::of(&shop) {
                Err(failure) if was_valid && attempt < corrections => say!("  {failure}"),
                _ => break,
            }
        }
    }
    Ok(shop)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::setup::machines::Machines;
    use crate::commands::setup::render::{self, Part};
    use crate::commands::setup::shop_file::example;

    #[test]
    fn a_wrong_answer_is_corrected_at_once() {
        let example = example();
        let mut typed: Vec<&str> = example.lines().filter_map(|line| line.split('\'').nth(1)).collect();
        for (at, wrong) in [(9, "bucket"), (3, "pk_live_of_yours"), (0, "tickets")] {
            typed.insert(at, wrong);
        }
        let mut typed = typed.into_iter().map(String::from);
        let shop = answers(CORRECTIONS_MAX, |_, _| typed.next()).unwrap();
        assert!(shop == ShopFile::parse(example.clone()).unwrap().shop, "{}", shop.to_toml());
    }

    #[test]
    fn only_a_clear_yes_makes_a_marketplace() {
        let choice = |typed: &[&str]| {
            let mut typed = typed.iter().map(|line| line.to_string());
            is_marketplace(|_, _| typed.next())
        };
        assert_eq!([choice(&[" Yes"]), choice(&["perhaps", "n"])], [Some(true), Some(false)]);
        assert_eq!([choice(&[]), choice(&["", "", "", "yes"])], [None, None]);
    }

    #[test]
    fn a_file_without_a_choice_of_sellers_keeps_its_settings_and_digest() {
        let shop = ShopFile::parse(example()).unwrap().shop;
        assert!(!shop.to_toml().contains("marketplace"));
        let chosen = ShopFile::of(&Shop { marketplace: Some(true), ..shop }).unwrap();
        assert_eq!(chosen.shop.marketplace, Some(true));
    }

    #[test]
    fn a_shop_without_a_provider_runs_no_payments_service() {
        let example = example();
        let mut typed: Vec<&str> = example.lines().filter_map(|line| line.split('\'').nth(1)).collect();
        typed.splice(2..5, ["None"]);
        let mut typed = typed.into_iter().map(String::from);
        let text = answers(0, |_, _| typed.next()).unwrap().to_toml();
        let shop = ShopFile::parse(text.clone()).unwrap().shop;
        let files = render::files(&shop, &Machines::lone(String::new()), true).unwrap();
        let text_of = |path| &files.iter().find(|file| file.path == path).unwrap().text;
        assert!(text_of(paths::NODE_CONFIG).contains("payments = \"none\""));
        assert!(files.iter().all(|file| file.part != Part::Payments));
        assert!(!text_of(paths::PROMETHEUS_CONFIG).contains(":6000"));

        let failure = ShopFile::parse(text.replace("payments = \"none\"", "")).err().unwrap();
        assert!(failure.to_string().contains("stripe: it is missing"), "{failure}");
    }
}
