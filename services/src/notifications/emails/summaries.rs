//! A seller's daily summary of sales. The ledger collects it, and its event says that it is complete.

use holdfast_events::wire::Price;
use holdfast_intake::moment::Zone;
use holdfast_ledger::money::Currency;
use holdfast_model::seat::SeatView;
use holdfast_model::services::{SummaryLineView, SummaryView};
use holdfast_model::times::ms;

use super::prelude::*;
use crate::notifications::format::Details;

/// The ledger closes one a day, but also whenever the seller goes back to single emails.
const SALES_SUMMARY: Template = Template::limited("sales-summary", "summaries");
pub(super) const TEMPLATES: &[Template] = &[SALES_SUMMARY];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserSalesSummarised, _) = received.kind() else { return Ok(()) };
    let seller = UserId(about.entity);
    let path = format!("/api/services/users/{seller}/sales-summary?version={}", about.version);
    let Some(summary) = found(mailer.api.get::<SummaryView>(&path).await)? else { return Ok(()) };
    mailer.send(seller, &content(about, summary)).await
}

fn tickets(count: u64) -> String {
    format!("{count} ticket{}", if count == 1 { "" } else { "s" })
}

/// Returns the sum of each currency.
fn total(lines: &[SummaryLineView]) -> String {
    let mut sums: Vec<(Currency, u64)> = Vec::new();
    for line in lines {
        let minor = line.amount.minor(line.currency).unwrap_or_default();
        match sums.iter_mut().find(|(currency, _)| *currency == line.currency) {
            Some((_, sum)) => *sum = sum.saturating_add(minor),
            None => sums.push((line.currency, minor)),
        }
    }
    let sums = sums.into_iter().map(|(currency, sum)| money(Price::new(sum, currency), currency));
    sums.collect::<Vec<_>>().join(" and ")
}

fn content(about: About<'_>, SummaryView { from, lines }: SummaryView) -> EmailContent {
    let (sold, total) = (tickets(lines.iter().map(|line| line.tickets).sum()), total(&lines));
    let since = Zone::utc().show(ms(from)).map(|shown| shown.to_string()).unwrap_or_default();
    let reason = "You receive this because you chose one summary a day. You can change that in your account.";
    let mut content = EmailContent::new(SALES_SUMMARY, about, format!("Your sales: {sold} for {total}"), reason)
        .says(format!("These are your sales since {since}, before refunds."));
    for SummaryLineView { name, starts_at, time_zone, tickets: count, amount, currency } in lines {
        let title = name.unwrap_or("Other events".into()).into_owned().into();
        let show = Details { title, seat: SeatView::starting(starts_at, None, time_zone.map(String::from)) };
        content = content.line(format!("{} · {}", show.event_and_day(), tickets(count)), money(amount, currency));
    }
    EmailContent { unsubscribe: Some(Unsubscribe::Page(format!("{}/account/emails", about.site))), ..content }
        .line("Total", total)
        .leads("Show your sales", format!("{}/sell/sales", about.site))
}
