//! The notation of commands about the cluster's settings and lost charges.
//!
//! | line | meaning |
//! |---|---|
//! | `provider sandbox\|test\|live`, `quota 2` | sets the payment provider, and the tickets that a seller may list |
//! | `provider elsewhere` | records that a node leaves payments to a service |
//! | `payments: lost_charge pi_1 o1 2000`, `payments: reconciled 2` | a charge in US cents that a restore lost; the end of the comparison |
//! | `invitations 2 [50]`, `withhold o1 [refund]` | sets a sender's invitations and an address's share; withholds an order's email |
//! | `reject_email o1 bob` | records that the mail server has rejected an email about an order |
//! | `emailed 1 3 [0]` | the emails of events 1 to 3, in lineage 0, are done |
//! | `prefer "1,2"`, `prefer none` | names the nodes that should lead |
//! | `settle pi_1 refunding\|refunded\|kept` | decides about a lost charge |

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{ConsumerId, LostChargeStatus, OrderNews, Progress, Provider, Quotas, VisitorQuotas};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, subject};
use super::{Fallible, Story};

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let first = arguments.next_pos().ok_or("which?")?.to_string();
    Ok(match name {
        "provider" if first == "elsewhere" => Command::RecordPaymentsElsewhere,
        "provider" => {
            let provider = match first.as_str() {
                "live" => Provider::StripeLive,
                "test" => Provider::StripeTest,
                _ => Provider::Sandbox,
            };
            Command::SetDeployment { provider: Some(provider), relays_events: None }
        }
        "prefer" => {
            let nodes = first.split(',').filter(|id| *id != "none").map(str::parse).collect::<Result<_, _>>()?;
            Command::PreferLeaders { nodes, tagged: Default::default() }
        }
        "provider_rate" => Command::RecordProviderRate { payments_per_s: first.parse()? },
        "emailed" => {
            let progress = Progress::of_events(first.parse()?, arguments.next_pos().ok_or("up to?")?.parse()?);
            let lineage = arguments.next_pos().unwrap_or("0").parse()?;
            Command::RecordProgress {
                lineage,
                reports: vec![(ConsumerId::Emails, progress)],
                tagged: Default::default(),
            }
        }
        "quota" => Command::SetQuotas(Quotas { tickets_per_seller_max: Some(first.parse()?), ..Quotas::default() }),
        "invitations" => Command::SetVisitorQuotas(VisitorQuotas {
            invitations_per_sender_max: Some(first.parse()?),
            show_percent_per_address_max: arguments.next_pos().map(str::parse).transpose()?,
            ..VisitorQuotas::default()
        }),
        "withhold" => {
            let order = OrderId(story.names.id(&first)?);
            match arguments.next_pos() {
                Some(name) => {
                    let is_named = |news: &OrderNews| format!("{news:?}").eq_ignore_ascii_case(name);
                    let news = OrderNews::ALL.into_iter().find(is_named).ok_or("which email?")?;
                    Command::RecordNewsWithheld { order, news, tagged: Default::default() }
                }
                None => Command::RecordEmailWithheld { order },
            }
        }
        "reject_email" => Command::RecordEmailRejected {
            order: OrderId(story.names.id(&first)?),
            user: holdfast_ledger::id::UserId(story.names.id(arguments.next_pos().ok_or("to whom?")?)?),
            tagged: Default::default(),
        },
        "reconciled" => Command::RecordReconciled { lineage: first.parse()? },
        "lost_address" => Command::RecordLostAddress {
            order: OrderId(story.names.id(&first)?),
            email: arguments.next_pos().ok_or("which address?")?.into(),
            tagged: Default::default(),
        },
        "lost_charge" => Command::RecordLostCharge {
            intent_id: first,
            order: OrderId(subject(arguments, story)?),
            amount_minor: arguments.next_pos().ok_or("how much?")?.parse()?,
            currency: Currency::USD,
        },
        _ => {
            let status = match arguments.next_pos() {
                Some("refunded") => LostChargeStatus::Refunded,
                Some("kept") => LostChargeStatus::Kept,
                _ => LostChargeStatus::Refunding,
            };
            Command::SettleLostCharge { intent_id: first, status }
        }
    })
}
