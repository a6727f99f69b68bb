//! Merges an edit with its stored entity.

use super::branding::branding;
use super::organisers::{profile, workplace};
use super::shows::organiser;
use crate::command::{Command, Edit, OrganiserFields, PricedCategory};
use crate::entities::{Category, Principal, RoomMode, RoomSecrets, ShowPolicy, Ticket, Webhook};
use crate::money::Currency;
use crate::outcome::{Refusal, RoomRefusal};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// The entities that an entry keeps in memory while it is applied, as far as an edit needs them.
#[derive(Default)]
pub(crate) struct CachedEntities {
    pub category: Option<(Category, Currency)>,
    pub ticket: Option<Ticket>,
    /// Whether the caller may change the tickets of that ticket's seller.
    pub is_own_ticket: bool,
    pub room: Option<RoomMode>,
}

/// Returns the command that replaces the whole entity. That command checks the caller's rights.
pub(crate) fn merged<S: Read>(
    state: &State<S>,
    principal: Option<Principal>,
    edit: &Edit,
    cached: CachedEntities,
) -> Result<Result<Command, Refusal>, StoreError> {
    Ok(match edit {
        Edit::Category { show, category, version, dates, edit } => match cached.category {
            None => Err(Refusal::CategoryNotFound),
            Some((saved, _)) if version.is_some_and(|version| version != saved.version) => {
                Err(Refusal::VersionMismatch { version: saved.version })
            }
            Some((saved, currency)) => edit
                .applied(PricedCategory::copy_of(&saved, currency))
                .map(|priced| priced.command(*show, Some(*category), *dates, state.meta.version)),
        },
        Edit::Ticket(edit) => match cached.ticket {
            None => Err(Refusal::TicketNotFound { ticket: edit.ticket }),
            // A stranger gets the rejections of the original application, in its order.
            Some(saved) if !cached.is_own_ticket => Ok(edit.plain(&saved)),
            Some(saved) => Ok(edit.revision(&saved).unwrap_or_else(|| edit.plain(&saved))),
        },
        Edit::NextPrice(ticket) => {
            let price = cached.ticket.and_then(|saved| Some(saved.currency.display(saved.price_next_minor?)));
            Ok(Command::SchedulePrice { ticket: *ticket, price })
        }
        Edit::Profile(edit) => {
            let organiser = principal.map(|principal| workplace(state, principal)).transpose()?;
            Ok(edit.whole(organiser.map_or(Ok(None), |organiser| profile(state, organiser))?))
        }
        Edit::Branding(edit) => Ok(edit.whole(branding(state)?)),
        Edit::Webhook(edit) => {
            let saved: Option<Webhook> = state.row(Table::Webhooks, edit.webhook.as_bytes())?;
            saved.map(|saved| edit.whole(saved)).ok_or(Refusal::WebhookNotFound)
        }
        Edit::Room(edit) => Ok(edit.whole(cached.room)),
        Edit::RoomCutOff { show, created_before_ms } => match cached.room {
            Some(RoomMode::Account { .. }) => Ok(Command::PutRoom {
                show: *show,
                mode: RoomMode::Account { created_before_ms: *created_before_ms },
                // The room keeps its own.
                secrets: RoomSecrets { lottery: [0; 32], mailbox_key: [0; 16] },
            }),
            _ => Err(Refusal::Room(RoomRefusal::NotFound)),
        },
        Edit::BankAccount(edit) => {
            let organiser = principal.map(|principal| workplace(state, principal)).transpose()?;
            let access = organiser.map(|organiser| state.bank_access(organiser)).transpose()?;
            Ok(edit.whole(access.and_then(|access| access.account)))
        }
        Edit::ShowPolicy { approval_required, shows_per_organiser_max, sellers } => {
            let saved = state.meta.shows.policy;
            let policy = ShowPolicy {
                approval_required: approval_required.unwrap_or(saved.approval_required),
                shows_per_organiser_max: shows_per_organiser_max.unwrap_or(saved.shows_per_organiser_max),
            };
            let (saved_sellers, is_open) = (state.sellers()?, state.is_choice_of_sellers_open()?);
            Ok(match sellers.filter(|sellers| is_open || *sellers != saved_sellers) {
                Some(sellers) => Command::SetSellerPolicy { policy, sellers },
                None => Command::SetShowPolicy(policy),
            })
        }
        Edit::Organiser { user, approved, shows_max, bank_transfers } => {
            let saved = organiser(state, *user)?;
            let (approved, shows_max) = (approved.unwrap_or(saved.approved), shows_max.unwrap_or(saved.shows_max));
            let tagged = OrganiserFields { bank_transfers: *bank_transfers };
            Ok(match bank_transfers {
                Some(_) => Command::SetTaggedOrganiser { user: *user, approved, shows_max, tagged },
                None => Command::SetOrganiser { user: *user, approved, shows_max },
            })
        }
    })
}
