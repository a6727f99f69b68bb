//! Emails the operators about a problem that lasts, and once more when it has ended.
//!
//! It polls the list of problems, because the broker or the quorum may be what has failed. What was sent is kept in
//! memory, so each instance of the service sends its own emails, and a restart repeats them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_ledger::id::Id;
use holdfast_model::services::{ProblemView, ProblemsToEmail};
use tokio::time::{Instant, sleep};

use super::Notifications;
use super::brand::BrandCache;
use super::content::{About, EmailContent, Template};
use super::mime::Email;
use super::origin::Origin;
use super::transport::DeliveryError;

const POLL_INTERVAL: Duration = Duration::from_secs(20);
/// A problem is worth an email after this time.
const LASTING: Duration = Duration::from_secs(5 * 60);
/// A problem has ended after this time off the list. A restarted node needs up to a minute to find it again.
const ENDED: Duration = Duration::from_secs(90);
/// Its emails would arrive only after its end.
const MAIL_FAILS: &str = "mail_fails";
/// A voter that is down needs no email of its own while a node does not serve, because that is the same outage.
const MEMBER_DOWN: &str = "member_down";
const NOT_SERVING: &str = "not_serving";
const TEMPLATE: Template = Template::unlimited("problem");
const REASON: &str = "You receive this because you are an operator of the shop.";

/// One kind of problem, from its beginning to its end.
struct Incident {
    first_seen: Instant,
    last_seen: Instant,
    message: String,
    /// Those who know of its beginning, and not of its end.
    told: BTreeSet<String>,
}

impl Notifications {
    /// Emails the operators about lasting problems, until it is dropped.
    pub async fn alert_operators(&self) {
        let mut incidents = BTreeMap::new();
        loop {
            // A node that does not respond says nothing about the problems.
            match self.api.get("/api/services/problems").await {
                Ok(list) => self.follow_problems(&mut incidents, list).await,
                Err(_) => incidents.values_mut().for_each(|incident| incident.last_seen = Instant::now()),
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn follow_problems(&self, incidents: &mut BTreeMap<String, Incident>, list: ProblemsToEmail) {
        let now = Instant::now();
        let is_outage = list.problems.iter().any(|it| it.kind == NOT_SERVING);
        for ProblemView { kind, message, .. } in list.problems.into_iter().filter(|it| it.kind != MAIL_FAILS) {
            let (first_seen, told) =
                incidents.remove(&kind).map_or((now, BTreeSet::new()), |it| (it.first_seen, it.told));
            let first_seen = if is_outage && kind == MEMBER_DOWN { now } else { first_seen };
            incidents.insert(kind, Incident { first_seen, last_seen: now, message, told });
        }
        for Incident { first_seen, last_seen, message, told } in incidents.values_mut() {
            let (lasts, has_ended) = (*last_seen == now && now - *first_seen >= LASTING, now - *last_seen >= ENDED);
            told.retain(|address| list.recipients.contains(address));
            for address in &list.recipients {
                if lasts && !told.contains(address) && self.send_alert(address, message, false).await {
                    told.insert(address.clone());
                } else if has_ended && told.contains(address) && self.send_alert(address, message, true).await {
                    told.remove(address);
                }
            }
        }
        incidents.retain(|_, incident| now - incident.last_seen < ENDED || !incident.told.is_empty());
    }

    /// Returns `false` if the email must be retried.
    async fn send_alert(&self, address: &str, message: &str, has_ended: bool) -> bool {
        let (subject, introduction) = match has_ended {
            false => ("Your shop has a problem", "This problem has lasted for five minutes:"),
            true => ("A problem of your shop has ended", "This problem has ended:"),
        };
        let Ok(brand) = BrandCache::default().get(&self.api).await else { return false };
        // No event causes this email, so a random number makes its name unique.
        let (site, origin) = (&self.site.of(&brand), Origin { lineage: 0, seq: 0, index: 0 });
        let about =
            About { entity: Id::default(), version: rand::random(), time_ms: self.api.now_s() * 1_000, origin, site };
        let content = EmailContent::new(TEMPLATE, about, subject.into(), REASON)
            .says(introduction)
            .quotes(message)
            .leads("Show the current problems", format!("{site}/operator"));
        let Ok(email) = Email::write(&content, brand, &self.settings.sender, address).await else { return true };
        let delivered = self.post.deliver(&email).await;
        let delivered = delivered.inspect_err(|error| tracing::warn!("an operator was not told of a problem: {error}"));
        matches!(delivered, Ok(()) | Err(DeliveryError::Never(_)))
    }
}
