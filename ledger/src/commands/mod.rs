//! The rules of the commands: one command, one file. The files of this directory read like the manual.
//!
//! Every `run` checks first and writes afterwards, so that a refusal changes nothing. The order of the checks is the
//! one that clients of the original application see. The caller's rights come first, then the form of the request, the
//! existence of the entity, and the rules about it.

use crate::command::Command;
use crate::entry::{Caller, Decided, Entry};
use crate::id::UserId;
use crate::outcome::Refusal;
use crate::storage::store::Write;

mod accept_transfer;
mod ack_outbox;
mod add_seats;
mod admit_issue;
mod admit_ticket;
mod advance_room;
mod answer_refund_request;
mod ask_refund;
mod ask_ticket_refund;
mod ban_user;
mod begin_guest;
mod begin_payment;
mod cancel_order;
mod cancel_show;
mod cancel_transfer;
mod change_email;
mod change_password;
mod claim_guest;
mod claim_operator;
mod confirm_order;
mod correct_email;
mod count_tokens;
mod create_api_key;
mod create_gate;
mod create_show;
mod create_tickets;
mod disable_webhook;
mod edit_ticket;
mod enable_webhook;
mod enter_room;
mod erase_user;
mod extend_lock;
mod join_line;
mod join_waiting_list;
mod leave_line;
mod leave_waiting_list;
mod list_resale;
mod message_buyers;
mod note_operation;
mod offer_transfer;
mod place_best_order;
mod place_order;
mod publish_show;
mod put_category;
mod put_picture;
mod put_room;
mod put_webhook;
mod raise_lineage;
mod raise_version;
mod record_action;
mod record_authorization_cancelled;
mod record_authorized;
mod record_capture_failed;
mod record_captured;
mod record_declined;
mod record_dispute;
mod record_external_refund;
mod record_fault;
mod record_intent;
mod record_lost_charge;
mod record_lost_refund;
mod record_outside_refunds;
mod record_provider_rate;
mod record_reconciled;
mod record_refund_failed;
mod record_refund_pending;
mod record_refund_result;
mod record_refunded;
mod record_voided;
mod refresh_session;
mod refund_lines;
mod refuse_refund;
mod register_node_key;
mod register_service_key;
mod release_lock;
mod relist_ticket;
mod remove_webhook;
mod request_refund;
mod request_reset;
mod request_verification;
mod reset_password;
mod resume_guest;
mod retire_node_key;
mod retry_capture;
mod retry_refund;
mod revise_show;
mod revise_ticket;
mod revoke_api_key;
mod revoke_gate;
mod revoke_service_key;
mod schedule_price;
mod set_bootstrap_token;
mod set_branding;
mod set_deployment;
mod set_guest_email;
mod set_organiser;
mod set_policy;
mod set_quotas;
mod set_roles;
mod set_room_ceiling;
mod set_sales_summary;
mod set_show_policy;
mod settle_lost_charge;
mod sign_in;
mod sign_out;
mod sign_up;
mod tick;
mod unban_user;
mod undo_admission;
mod untagged_refunds;
mod unwatch_ticket;
mod upload_scans;
mod verify_email;
mod watch_ticket;
mod withdraw_resale;
mod withdraw_ticket;

/// Decides `command` of `caller`.
pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, command: &Command) -> Decided {
    let (needs, version) = (command.needs(), entry.state.meta.version);
    if needs > version {
        return Err(Refusal::VersionTooLow { needs, version }.into());
    }
    if let Some(user) = account_needed(caller, command) {
        entry.check_account(user)?;
    }
    match command {
        Command::SignUp { email, password_hash, agent } => sign_up::run(entry, email, password_hash, agent),
        Command::SignIn { user, epoch, agent } => sign_in::run(entry, *user, *epoch, agent),
        Command::SignOut { session } => sign_out::run(entry, caller, *session),
        Command::RefreshSession => refresh_session::run(entry, caller),
        Command::ChangeEmail { email } => change_email::run(entry, caller, email),
        Command::ChangePassword { password_hash } => change_password::run(entry, caller, password_hash),
        Command::RequestReset { user } => request_reset::run(entry, *user),
        Command::ResetPassword { user, request, password_hash } => {
            reset_password::run(entry, *user, *request, password_hash)
        }
        Command::RequestVerification => request_verification::run(entry, caller),
        Command::VerifyEmail { user, request } => verify_email::run(entry, *user, *request),
        Command::ClaimOperator { token_hash } => claim_operator::run(entry, caller, token_hash),
        Command::SetRoles { user, roles } => set_roles::run(entry, caller, *user, *roles),
        Command::BanUser { user } => ban_user::run(entry, caller, *user),
        Command::UnbanUser { user } => unban_user::run(entry, caller, *user),
        Command::EraseUser { user } => erase_user::run(entry, caller, *user),

        Command::CreateTicket(ticket) => create_tickets::run_one(entry, caller, ticket, &create_tickets::UNTIMED),
        Command::CreateTickets(tickets) => {
            create_tickets::run(entry, caller, tickets.iter().map(|new| (new, &create_tickets::UNTIMED)))
        }
        Command::EditTicket { ticket, title, price, version, details } => {
            let edit = edit_ticket::Edit { title, price: *price, version: *version, details: details.as_ref() };
            edit_ticket::run(entry, caller, *ticket, &edit)
        }
        Command::SchedulePrice { ticket, price } => schedule_price::run(entry, caller, *ticket, *price),
        Command::WithdrawTicket { ticket } => withdraw_ticket::run(entry, caller, *ticket),

        Command::PlaceOrder { tickets } => place_order::run(entry, caller, tickets.iter().map(|wanted| (wanted, None))),
        Command::CancelOrder { order, version } => cancel_order::run(entry, caller, *order, *version),
        Command::ExtendLock { order } => extend_lock::run(entry, caller, *order),
        Command::ReleaseLock { order } => release_lock::run(entry, caller, *order),
        Command::JoinLine { ticket } => join_line::run(entry, caller, *ticket),
        Command::LeaveLine { ticket } => leave_line::run(entry, caller, *ticket),
        Command::WatchTicket { ticket } => watch_ticket::run(entry, caller, *ticket),
        Command::UnwatchTicket { ticket } => unwatch_ticket::run(entry, caller, *ticket),

        Command::BeginPayment { order, token } => begin_payment::run(entry, caller, *order, token),
        Command::RecordIntent { payment, intent_id } => record_intent::run(entry, caller, *payment, intent_id),
        Command::RecordAction { payment, url } => record_action::run(entry, caller, *payment, url),
        Command::RecordAuthorized { payment, fence } => record_authorized::run(entry, caller, *payment, *fence),
        Command::RecordDeclined { payment, failure } => record_declined::run(entry, caller, *payment, failure),
        Command::RecordCaptured { payment } => record_captured::run(entry, caller, *payment),
        Command::RecordCaptureFailed { payment, failure } => {
            record_capture_failed::run(entry, caller, *payment, failure)
        }
        Command::RecordVoided { payment } => record_voided::run(entry, caller, *payment),
        Command::RequestRefund { order } => request_refund::run(entry, caller, *order),
        Command::RecordRefunded { payment } => record_refunded::run(entry, caller, *payment),

        Command::RegisterServiceKey { service, key_id, public_key } => {
            register_service_key::run(entry, caller, *service, key_id, public_key)
        }
        Command::RevokeServiceKey { key_id } => revoke_service_key::run(entry, caller, key_id),
        Command::PutWebhook { webhook, url, secret, event_types } => {
            let put = put_webhook::Put { url, secret: secret.as_deref(), event_types };
            put_webhook::run(entry, caller, *webhook, &put)
        }
        Command::RemoveWebhook { webhook } => remove_webhook::run(entry, caller, *webhook),
        Command::RetireNodeKey { key_id } => retire_node_key::run(entry, caller, key_id),

        Command::Tick => tick::run(entry, caller),
        Command::SetPolicy(policy) => set_policy::run(entry, caller, policy),
        Command::RegisterNodeKey { key_id, public_key } => register_node_key::run(entry, caller, key_id, public_key),
        Command::AckOutbox { upto, losses } => ack_outbox::run(entry, caller, *upto, *losses),
        Command::SetBootstrapToken { token_hash } => set_bootstrap_token::run(entry, caller, token_hash),
        Command::RaiseLineage { lineage } => raise_lineage::run(entry, caller, *lineage),
        Command::NoteOperation { .. } => note_operation::run(caller),
        Command::RaiseVersion { to, .. } => raise_version::run(entry, caller, *to),

        Command::ListTicket { new, timing } => create_tickets::run_one(entry, caller, new, timing),
        Command::ListTickets(tickets) => {
            create_tickets::run(entry, caller, tickets.iter().map(|(new, timing)| (new, timing)))
        }
        Command::ReviseTicket { ticket, title, price, details, timing, version } => {
            let (title, details, timing) = (title.as_deref(), details.as_ref(), timing.as_ref());
            let revision = revise_ticket::Revision { title, price: *price, details, timing, version: *version };
            revise_ticket::run(entry, caller, *ticket, &revision)
        }
        Command::RelistTicket { ticket, price } => relist_ticket::run(entry, caller, *ticket, *price),
        Command::RecordRefundPending { payment } => record_refund_pending::run(entry, caller, *payment),
        Command::RecordRefundFailed { payment, failure } => record_refund_failed::run(entry, caller, *payment, failure),
        Command::RecordExternalRefund { payment, amount_refunded_minor } => {
            record_external_refund::run(entry, caller, *payment, *amount_refunded_minor)
        }
        Command::RecordDispute { payment, status } => record_dispute::run(entry, caller, *payment, *status),
        Command::RecordAuthorizationCancelled { payment } => {
            record_authorization_cancelled::run(entry, caller, *payment)
        }
        Command::RecordFault { payment, reason } => record_fault::run(entry, caller, *payment, reason),
        Command::RetryCapture { payment } => retry_capture::run(entry, caller, *payment),
        Command::CorrectEmail { user, email } => correct_email::run(entry, caller, *user, email),
        Command::CreateApiKey { name, scopes, token_hash } => {
            create_api_key::run(entry, caller, name, *scopes, token_hash)
        }
        Command::RevokeApiKey { key } => revoke_api_key::run(entry, caller, *key),
        Command::SetQuotas(quotas) => set_quotas::run(entry, caller, quotas),
        Command::SetBranding(change) => set_branding::run(entry, caller, change),
        Command::SetDeployment { provider, relays_events } => {
            set_deployment::run(entry, caller, *provider, *relays_events)
        }
        Command::RecordReconciled { lineage } => record_reconciled::run(entry, caller, *lineage),
        Command::RecordLostCharge { intent_id, order, amount_minor, currency } => {
            record_lost_charge::run(entry, caller, intent_id, *order, *amount_minor, *currency)
        }
        Command::SettleLostCharge { intent_id, status } => settle_lost_charge::run(entry, caller, intent_id, *status),
        Command::DisableWebhook { webhook, reason } => disable_webhook::run(entry, caller, *webhook, reason),
        Command::EnableWebhook { webhook } => enable_webhook::run(entry, caller, *webhook),

        Command::AskRefund { order, reason } => ask_refund::run(entry, caller, *order, reason),
        Command::RefuseRefund { order, reason } => refuse_refund::run(entry, caller, *order, reason),
        Command::RefundLines { order, part } => refund_lines::run(entry, caller, *order, part),
        Command::RetryRefund { order, refund } => retry_refund::run(entry, caller, *order, *refund),
        Command::AskTicketRefund { order, tickets, reason } => {
            ask_ticket_refund::run(entry, caller, *order, tickets.as_deref(), reason)
        }
        Command::AnswerRefundRequest { order, grant, reason } => {
            answer_refund_request::run(entry, caller, *order, *grant, reason)
        }
        Command::RecordRefundResult { payment, refund, attempt, result } => {
            record_refund_result::run(entry, caller, *payment, (*refund, *attempt), result)
        }
        Command::RecordLostRefund { payment, refund, reason, amounts } => {
            record_lost_refund::run(entry, caller, *payment, (*refund, *reason), amounts)
        }
        Command::RecordOutsideRefunds { payment, version, outside_minor, failure } => {
            record_outside_refunds::run(entry, caller, (*payment, *version), *outside_minor, failure.as_deref())
        }
        Command::AdmitTicket { ticket, order, gate } => admit_ticket::run(entry, caller, *ticket, *order, gate),
        Command::CreateGate { show, name, secret } => create_gate::run(entry, caller, *show, name, *secret),
        Command::RevokeGate { show, gate } => revoke_gate::run(entry, caller, *show, *gate),
        Command::AdmitIssue { scanner, code, scan } => admit_issue::run(entry, caller, scanner, *code, *scan),
        Command::UploadScans { scanner, scans } => upload_scans::run(entry, caller, scanner, scans),
        Command::UndoAdmission { scanner, ticket, scan } => undo_admission::run(entry, caller, scanner, *ticket, *scan),

        Command::CreateShow { details, currency } => create_show::run(entry, caller, details, *currency),
        Command::ReviseShow { show, details, version } => {
            revise_show::run(entry, caller, *show, details, *version, None)
        }
        Command::MoveShow { show, details, version, refunds_end_ms, message } => {
            let terms = revise_show::MoveTerms { refunds_end_ms: *refunds_end_ms, message };
            revise_show::run(entry, caller, *show, details, *version, Some(terms))
        }
        Command::CancelShow { show, message } => cancel_show::run(entry, caller, *show, message),
        Command::MessageBuyers { show, message } => message_buyers::run(entry, caller, *show, message),
        Command::PublishShow { show } => publish_show::run(entry, caller, *show),
        Command::PutPicture { show, picture } => put_picture::run(entry, caller, *show, picture.as_ref()),
        Command::PutCategory { show, category, new } => put_category::run(entry, caller, *show, *category, new),
        Command::AddSeats { show, segments } => add_seats::run(entry, caller, *show, segments),
        Command::PlaceBestOrder(party) => place_best_order::run(entry, caller, party),
        Command::PlaceSeatOrder { seats } => {
            place_order::run(entry, caller, seats.iter().map(|seat| (&seat.wanted, seat.price_name.as_deref())))
        }
        Command::ConfirmOrder { order } => confirm_order::run(entry, caller, *order),
        Command::JoinWaitingList { category, quantity } => join_waiting_list::run(entry, caller, *category, *quantity),
        Command::LeaveWaitingList { category } => leave_waiting_list::run(entry, caller, *category),
        Command::OfferTransfer { tickets, email } => offer_transfer::run(entry, caller, tickets, email.as_deref()),
        Command::AcceptTransfer { transfer } => accept_transfer::run(entry, caller, *transfer),
        Command::CancelTransfer { transfer } => cancel_transfer::run(entry, caller, *transfer),
        Command::ListResale { ticket, price } => list_resale::run(entry, caller, *ticket, *price),
        Command::WithdrawResale { ticket } => withdraw_resale::run(entry, caller, *ticket),
        Command::SetSalesSummary { daily } => set_sales_summary::run(entry, caller, *daily),
        Command::BeginGuest { agent } => begin_guest::run(entry, agent),
        Command::SetGuestEmail { email } => set_guest_email::run(entry, caller, email),
        Command::ResumeGuest { user, email, agent } => resume_guest::run(entry, *user, email, agent),
        Command::ClaimGuest { password_hash } => claim_guest::run(entry, caller, password_hash.as_deref()),
        Command::SetShowPolicy(policy) => set_show_policy::run(entry, caller, *policy),
        Command::SetOrganiser { user, approved, shows_max } => {
            set_organiser::run(entry, caller, *user, *approved, *shows_max)
        }
        Command::PutRoom { show, mode, secrets } => put_room::run(entry, caller, *show, *mode, *secrets),
        Command::CloseRoom { show } => put_room::close(entry, caller, *show),
        Command::CountTokens { show, spans } => count_tokens::run(entry, caller, *show, spans),
        Command::AdvanceRoom { show, from, to, pace } => advance_room::run(entry, caller, *show, (*from, *to), *pace),
        Command::EnterRoom { show, token, agent, retry } => {
            enter_room::run(entry, caller, *show, token, (agent, *retry))
        }
        Command::SetRoomCeiling { passes_per_s } => set_room_ceiling::run(entry, caller, *passes_per_s),
        Command::RecordProviderRate { payments_per_s } => record_provider_rate::run(entry, caller, *payments_per_s),
        #[cfg(feature = "next-version")]
        Command::ForgetLocks { ticket } => crate::next::forget_locks(entry, caller, *ticket),
    }
}

/// Returns the user of a command that a guest cannot use, because it needs a password or a proven address.
fn account_needed(caller: &Caller, command: &Command) -> Option<UserId> {
    match command {
        Command::SignIn { user, .. } | Command::RequestReset { user } => Some(*user),
        Command::SetRoles { user, .. } if caller.operator().is_ok() => Some(*user),
        Command::ChangeEmail { .. }
        | Command::ChangePassword { .. }
        | Command::RequestVerification
        | Command::ClaimOperator { .. }
        | Command::CreateApiKey { .. }
        | Command::JoinLine { .. }
        | Command::WatchTicket { .. }
        | Command::JoinWaitingList { .. } => caller.user().ok(),
        _ => None,
    }
}
