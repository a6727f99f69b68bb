//! Setup errors of a real mail server: an operator sees each of them, and no email is lost.

use holdfast_cli::client::ApiRequest;
use holdfast_measure::process::Guarded;
use serde_json::json;

use super::{Shop, until};
use crate::support::postfix::Postfix;
use crate::support::stand_in::StandIn;
use crate::support::{TIMEOUT, TestDir, WAIT, http, program};

const SENDER: &str = "tickets@shop.example";

/// A notifications service, with a log of its own.
struct Service {
    process: Guarded,
    url: String,
    log: std::path::PathBuf,
}

impl Service {
    async fn start(shop: &Shop, name: &str, smtp: &str, from: &str, variables: &[(&str, &str)]) -> Service {
        let (nats, api) = (shop.deployment.broker.url(), shop.deployment.cluster.urls().join(","));
        let key = shop.dir.path().join("notifications.key").display().to_string();
        let whom = ["notifications", "--nats", &nats, "--api", &api, "--key", &key, "--listen", "127.0.0.1:0"];
        let args = whom.into_iter().chain(["--ack-wait", "10", "--smtp", smtp, "--from", from]);
        let log = shop.dir.path().join(format!("{name}.log"));
        let mut process = Guarded::start(&program(), &program(), args, variables, &log).expect("the service starts");
        let line = process.wait_for_line("ready: ", WAIT).await.expect("the service is ready");
        let url = line.split_whitespace().find(|word| word.starts_with("http")).expect("its URL").to_string();
        Service { process, url, log }
    }

    async fn until_readiness_is(&self, expected: &str) {
        until(expected, async || {
            let response = http(TIMEOUT).get(format!("{}/readyz", self.url)).send().await.expect("a response");
            response.text().await.expect("text") == expected
        })
        .await;
    }
}

/// Causes one email to a new address.
async fn ask_for_link(shop: &Shop, email: &str) {
    shop.people.client.account(email, "correct horse", 0).await.expect("an account");
    let reply = shop.people.client.send(ApiRequest::post("/api/users/reset", json!({ "email": email }))).await;
    assert!(reply.expect("a response").status < 300);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_setup_error_is_reported_and_its_emails_arrive_after_the_correction() {
    if !Postfix::is_available() {
        return;
    }
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    let nats = shop.deployment.broker.url();
    shop.deployment.add_service("notifications", 0, &nats, &[]).await.expect("the key is registered");

    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_string()]).expect("a certificate");
    let [certificate, chain] = ["smtp.pem", "smtp-chain.pem"].map(|name| shop.dir.path().join(name));
    std::fs::write(&certificate, made.cert.pem()).expect("written");
    std::fs::write(&chain, made.signing_key.serialize_pem() + &made.cert.pem()).expect("written");
    let chain = format!("smtpd_tls_chain_files={}", chain.display());
    let tls = ["smtpd_tls_security_level=encrypt", &chain];
    let no_relay = ["virtual_mailbox_domains=shop.example", "mynetworks="];
    let full_names = ["smtpd_helo_restrictions=reject_non_fqdn_helo_hostname"];

    // Postfix's settings, the service's --smtp and --from, and words of its log.
    let errors: [(&[&str], &str, &str, &str); 10] = [
        (&["smtpd_reject_unlisted_sender=yes"], "smtp://HOST", "typo@shop.example", "550 5.1.0 Sender address"),
        (&tls, "smtp://HOST?tls=required", SENDER, "SSL_CERT_FILE"),
        (&tls, "smtps://HOST", SENDER, "needs smtp:// and ?tls=required"),
        (&tls, "smtp://HOST", SENDER, "530 5.7.0 Must issue a STARTTLS"),
        (&[], "smtp://HOST?tls=required", SENDER, "does not offer STARTTLS"),
        (&[], "smtp://user:password@HOST", SENDER, "the login in --smtp"),
        (&no_relay, "smtp://HOST", SENDER, "454 4.7.1 Relay access denied"),
        (&full_names, "smtp://HOST/shop", SENDER, "504 5.5.2"),
        (&["message_size_limit=500"], "smtp://HOST", SENDER, "552 5.3.4"),
        (&[], "smtp://HOST", SENDER, "Connection refused"),
    ];
    for (number, (settings, url, from, words)) in errors.iter().enumerate() {
        let mut postfix = Postfix::start(settings).await;
        let url = url.replace("HOST", &postfix.address);
        let mut service = Service::start(&shop, &format!("error-{number}"), &url, from, &[]).await;
        if *words == "Connection refused" {
            postfix.stop();
        }
        ask_for_link(&shop, &format!("reader-{number}@test.example")).await;
        let logged = service.process.wait_for_line(words, WAIT).await;
        let log = || std::fs::read_to_string(&service.log).expect("the log");
        assert!(logged.is_ok(), "{words} in {}", log());
        // An email that is too large says nothing about the others.
        service.until_readiness_is(if *words == "552 5.3.4" { "ok" } else { "missing: mail" }).await;
        assert_eq!(log().matches(words).count(), 1, "{}", log());
        assert!(!log().contains("@test.example"), "no reader's address is logged: {}", log());
        assert_eq!(postfix.delivered(), [""; 0]);
        service.process.stop().expect("the service stops");
    }

    let postfix = Postfix::start(&[tls[0], tls[1], "smtpd_reject_unlisted_sender=yes"]).await;
    let (url, certificate) = (format!("smtp://{}?tls=required", postfix.address), certificate.display().to_string());
    let mut service = Service::start(&shop, "correct", &url, SENDER, &[("SSL_CERT_FILE", &certificate)]).await;
    ask_for_link(&shop, "nobody@test.example").await;
    let given_up = "rejected: the SMTP server replied 550 5.1.1";
    service.process.wait_for_line(given_up, WAIT).await.expect("only an unknown recipient is final");
    let resets = || postfix.delivered().into_iter().filter(|email| email.contains("Message-ID: <reset."));
    until("all emails have arrived", async || resets().count() >= errors.len()).await;
    for number in 0..errors.len() {
        let own: Vec<_> = resets().filter(|email| email.contains(&format!("To: reader-{number}@"))).collect();
        assert_eq!(own.len(), 1, "reader {number}");
        // Bounces go to the return path.
        assert!(
            own[0].starts_with(&format!("Return-Path: <{SENDER}>")) && own[0].contains("with ESMTPS"),
            "{}",
            own[0]
        );
    }
    service.until_readiness_is("ok").await;
}
