//! The rules of the commands: one command, one file, grouped by feature. The files read like the manual.
//!
//! Every `run` checks first and writes afterwards, so that a refusal changes nothing. The order of the checks is the
//! one that clients of the original application see. The caller's rights come first, then the form of the request, the
//! existence of the entity, and the rules about it.

use self::tickets::create_tickets::{UNTAGGED, UNTIMED};

use crate::command::{Command, Dates};
use crate::compat::{self, OrderItems, OrderRequest};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{ShowId, TicketId, UserId};
use crate::outcome::Refusal;
use crate::storage::store::Write;

mod accounts;
mod bank_transfers;
mod box_office;
mod cluster;
mod discounts;
mod door;
pub(crate) mod edit;
mod listings;
mod orders;
mod organisers;
mod payments;
pub(crate) mod payouts;
pub(crate) mod refunds;
mod rooms;
mod seasons;
mod shows;
mod tickets;
mod transfers;

/// Decides `command` of `caller`.
pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, command: &Command) -> Decided {
    let (needs, version) = (command.properties().needs, entry.state.meta.version);
    if needs > version {
        return Err(Refusal::VersionTooLow { needs, version }.into());
    }
    if let Some(user) = account_needed(caller, command) {
        entry.check_account(user)?;
    }
    match seats_by_staff(command) {
        Some((show, confirmed)) => entry.sparing_renewals(show, confirmed, |entry| decide(entry, caller, command)),
        None => decide(entry, caller, command),
    }
}

fn decide<S: Write>(entry: &mut Entry<S>, caller: &Caller, command: &Command) -> Decided {
    match command {
        Command::SignUp { email, password_hash, agent } => accounts::sign_up::run(entry, email, password_hash, agent),
        Command::SignIn { user, epoch, agent } => accounts::sign_in::run(entry, *user, *epoch, agent),
        Command::SignOut { session } => accounts::sign_out::run(entry, caller, *session),
        Command::RefreshSession => accounts::refresh_session::run(entry, caller),
        Command::ChangeEmail { email } => accounts::change_email::run(entry, caller, email),
        Command::ChangePassword { password_hash } => accounts::change_password::run(entry, caller, password_hash),
        Command::RequestReset { user } => accounts::request_reset::run(entry, *user),
        Command::ResetPassword { user, request, password_hash } => {
            accounts::reset_password::run(entry, *user, *request, password_hash)
        }
        Command::RequestVerification => accounts::request_verification::run(entry, caller),
        Command::VerifyEmail { user, request } => accounts::verify_email::run(entry, *user, *request),
        Command::ClaimOperator { token_hash } => accounts::claim_operator::run(entry, caller, token_hash),
        Command::SetRoles { user, roles } => accounts::set_roles::run(entry, caller, *user, *roles),
        Command::BanUser { user } => accounts::ban_user::run(entry, caller, *user),
        Command::UnbanUser { user } => accounts::unban_user::run(entry, caller, *user),
        Command::EraseUser { user } => accounts::erase_user::run(entry, caller, *user),

        Command::CreateTicket(ticket) => tickets::create_tickets::run_one(entry, caller, ticket, &UNTIMED, &UNTAGGED),
        Command::CreateTickets(tickets) => {
            tickets::create_tickets::run(entry, caller, tickets.iter().map(|new| (new, &UNTIMED, &UNTAGGED)))
        }
        Command::EditTicket { ticket, title, price, version, details } => {
            let edit =
                tickets::edit_ticket::Edit { title, price: *price, version: *version, details: details.as_ref() };
            tickets::edit_ticket::run(entry, caller, *ticket, &edit)
        }
        Command::SchedulePrice { ticket, price } => tickets::schedule_price::run(entry, caller, *ticket, *price),
        Command::WithdrawTicket { ticket } => tickets::withdraw_ticket::run(entry, caller, *ticket),

        Command::PlaceOrder { .. }
        | Command::PlaceSeatOrder { .. }
        | Command::PlaceCodedSeats { .. }
        | Command::PlaceBestOrder(_)
        | Command::PlaceParties { .. }
        | Command::PlaceAtStandardPrices { .. }
        | Command::ReplaceOrder { .. } => {
            let request = OrderRequest::of(command).expect("these commands place an order");
            let place = |entry: &mut Entry<S>| match &request.items {
                OrderItems::Seats(seats) => orders::place_order::run(entry, caller, seats, &request),
                OrderItems::Mixed(seats, parties) => {
                    orders::place_mixed_order::run(entry, caller, seats, parties, &request)
                }
                OrderItems::Parties(parties) => orders::place_best_order::run(entry, caller, parties, &request),
            };
            if request.replaces {
                orders::replace_order::run(entry, caller, &request.items, place)
            } else {
                place(entry)
            }
        }
        Command::CancelOrder { order, version } => orders::cancel_order::run(entry, caller, *order, *version),
        Command::ExtendLock { order } => orders::extend_lock::run(entry, caller, *order),
        Command::ReleaseLock { order } => orders::release_lock::run(entry, caller, *order),
        Command::JoinLine { ticket } => tickets::join_line::run(entry, caller, *ticket),
        Command::LeaveLine { ticket } => tickets::leave_line::run(entry, caller, *ticket),
        Command::WatchTicket { ticket } => tickets::watch_ticket::run(entry, caller, *ticket),
        Command::UnwatchTicket { ticket } => tickets::unwatch_ticket::run(entry, caller.user()?, *ticket),
        Command::UnwatchByLink { user, ticket } => tickets::unwatch_ticket::run(entry, *user, *ticket),

        Command::BeginPayment { order, token } => {
            payments::begin_payment::run(entry, caller, *order, token, &Default::default())
        }
        Command::BeginTaggedPayment { order, token, tagged } => {
            payments::begin_payment::run(entry, caller, *order, token, tagged)
        }
        Command::RecordIntent { payment, intent_id } => {
            payments::record_intent::run(entry, caller, *payment, intent_id)
        }
        Command::RecordAction { payment, url } => payments::record_action::run(entry, caller, *payment, url),
        Command::RecordAuthorized { payment, fence } => {
            payments::record_authorized::run(entry, caller, *payment, *fence)
        }
        Command::RecordDeclined { payment, failure } => {
            payments::record_declined::run(entry, caller, *payment, failure)
        }
        Command::RecordCaptured { payment } => payments::record_captured::run(entry, caller, *payment),
        Command::RecordCaptureFailed { payment, failure } => {
            payments::record_capture_failed::run(entry, caller, *payment, failure)
        }
        Command::RecordVoided { payment } => payments::record_voided::run(entry, caller, *payment),
        Command::AbandonPayment { payment, .. } => payments::abandon_payment::run(entry, caller, *payment),
        Command::RecordChargeInTransit { intent_id, found, .. } => {
            payments::record_charge_in_transit::run(entry, caller, intent_id, *found)
        }
        Command::RecordLateMoney { payment, late: crate::entities::LateMoney::Refunding, .. } => {
            payments::record_late_money::run(entry, caller, *payment)
        }
        Command::RecordLateMoney { payment, late, .. } => {
            compat::refunds::record_late_money::run(entry, caller, *payment, late)
        }
        Command::RetryUnfundedRefund { payment, .. } => refunds::retry_unfunded_refund::run(entry, caller, *payment),
        Command::SetPaymentMethods { methods, days_ahead_max, .. } => {
            payments::set_payment_methods::run(entry, caller, methods.as_deref(), *days_ahead_max)
        }
        Command::RequestRefund { order } => refunds::request_refund::run(entry, caller, *order),
        Command::RecordRefunded { payment } => compat::refunds::record_refunded::run(entry, caller, *payment),

        Command::RegisterServiceKey { service, key_id, public_key } => {
            cluster::register_service_key::run(entry, caller, *service, key_id, public_key)
        }
        Command::RevokeServiceKey { key_id } => cluster::revoke_service_key::run(entry, caller, key_id),
        Command::PutWebhook { webhook, url, secret, event_types } => {
            let put = cluster::put_webhook::Put { url, secret: secret.as_deref(), event_types };
            cluster::put_webhook::run(entry, caller, *webhook, &put)
        }
        Command::RemoveWebhook { webhook } => cluster::remove_webhook::run(entry, caller, *webhook),
        Command::RetireNodeKey { key_id } => cluster::retire_node_key::run(entry, caller, key_id),

        Command::Tick => cluster::tick::run(entry, caller),
        Command::SetPolicy(policy) => cluster::set_policy::run(entry, caller, policy),
        Command::RegisterNodeKey { key_id, public_key } => {
            cluster::register_node_key::run(entry, caller, key_id, public_key)
        }
        Command::RecordProgress { lineage, reports, .. } => {
            cluster::record_progress::run(entry, caller, *lineage, reports)
        }
        Command::AckOutbox { upto, losses } => cluster::ack_outbox::run(entry, caller, *upto, *losses),
        Command::SetBootstrapToken { token_hash } => cluster::set_bootstrap_token::run(entry, caller, token_hash),
        Command::ForceClaimToken { token_hash, .. } => cluster::force_claim_token::run(entry, caller, token_hash),
        Command::RaiseLineage { lineage } => cluster::raise_lineage::run(entry, caller, *lineage),
        Command::NoteOperation { .. } => cluster::note_operation::run(caller),
        Command::RaiseVersion { to, .. } => cluster::raise_version::run(entry, caller, *to),

        Command::ListTicket { new, timing } => tickets::create_tickets::run_one(entry, caller, new, timing, &UNTAGGED),
        Command::ListTickets(tickets) => {
            tickets::create_tickets::run(entry, caller, tickets.iter().map(|(new, timing)| (new, timing, &UNTAGGED)))
        }
        Command::ReviseTicket { ticket, title, price, details, timing, version } => {
            let (title, details, timing) = (title.as_deref(), details.as_ref(), timing.as_ref());
            let revision =
                tickets::revise_ticket::Revision { title, price: *price, details, timing, version: *version };
            tickets::revise_ticket::run(entry, caller, *ticket, &revision, None)
        }
        Command::RelistTicket { ticket, price } => tickets::relist_ticket::run(entry, caller, *ticket, *price),
        Command::RecordRefundPending { payment } => {
            compat::refunds::record_refund_pending::run(entry, caller, *payment)
        }
        Command::RecordRefundFailed { payment, failure } => {
            compat::refunds::record_refund_failed::run(entry, caller, *payment, failure)
        }
        Command::RecordExternalRefund { payment, amount_refunded_minor } => {
            compat::refunds::record_external_refund::run(entry, caller, *payment, *amount_refunded_minor)
        }
        Command::RecordDispute { payment, status } => {
            compat::refunds::record_dispute::run(entry, caller, *payment, *status)
        }
        Command::RecordAuthorizationCancelled { payment } => {
            payments::record_authorization_cancelled::run(entry, caller, *payment)
        }
        Command::RecordFault { payment, reason } => payments::record_fault::run(entry, caller, *payment, reason),
        Command::RetryCapture { payment } => payments::retry_capture::run(entry, caller, *payment),
        Command::CorrectEmail { user, email } => accounts::correct_email::run(entry, caller, *user, email),
        Command::CreateApiKey { name, scopes, token_hash } => {
            accounts::create_api_key::run(entry, caller, name, *scopes, &token_hash.0)
        }
        Command::RevokeApiKey { key } => accounts::revoke_api_key::run(entry, caller, *key),
        Command::SetQuotas(quotas) => cluster::set_quotas::run(entry, caller, quotas),
        Command::PreferLeaders { nodes, .. } => cluster::prefer_leaders::run(entry, caller, nodes),
        Command::SetVisitorQuotas(quotas) => cluster::set_visitor_quotas::run(entry, caller, quotas),
        Command::RecordNewsWithheld { order, news, .. } => {
            orders::record_email_withheld::news(entry, caller, *order, *news)
        }
        Command::RecordEmailRejected { order, user, .. } => {
            orders::record_email_withheld::rejected(entry, caller, *order, *user)
        }
        Command::RecordEmailWithheld { order } => orders::record_email_withheld::run(entry, caller, *order),
        Command::SetShopSettings { changes, .. } => cluster::set_shop_settings::run(entry, caller, changes),
        Command::SetBranding(change) => cluster::set_branding::run(entry, caller, change),
        Command::SetDeployment { provider, relays_events } => {
            cluster::set_deployment::run(entry, caller, *provider, *relays_events)
        }
        Command::RecordReconciled { lineage } => payments::record_reconciled::run(entry, caller, *lineage),
        Command::RecordLostAddress { order, email, .. } => {
            accounts::record_lost_address::run(entry, caller, *order, email)
        }
        Command::RecordLostCharge { intent_id, order, amount_minor, currency } => {
            payments::record_lost_charge::run(entry, caller, intent_id, *order, *amount_minor, *currency)
        }
        Command::SettleLostCharge { intent_id, status } => {
            payments::settle_lost_charge::run(entry, caller, intent_id, *status)
        }
        Command::DisableWebhook { webhook, reason } => cluster::disable_webhook::run(entry, caller, *webhook, reason),
        Command::EnableWebhook { webhook } => cluster::enable_webhook::run(entry, caller, *webhook),
        Command::PutOrganiserWebhook { webhook, url, secret, event_types } => {
            let put = cluster::put_webhook::Put { url, secret: secret.as_deref(), event_types };
            cluster::organiser_webhooks::put(entry, caller, *webhook, &put)
        }
        Command::RemoveOrganiserWebhook { webhook } => cluster::organiser_webhooks::remove(entry, caller, *webhook),

        Command::AskRefund { order, reason } => compat::refunds::ask_refund::run(entry, caller, *order, reason),
        Command::RefuseRefund { order, reason } => refunds::refuse_refund::run(entry, caller, *order, reason),
        Command::RefundLines { order, part } => refunds::refund_lines::run(entry, caller, *order, part),
        Command::RetryRefund { order, refund } => refunds::retry_refund::run(entry, caller, *order, *refund),
        Command::AskTicketRefund { order, tickets, reason } => {
            refunds::ask_ticket_refund::run(entry, caller, *order, tickets.as_deref(), reason)
        }
        Command::AnswerRefundRequest { order, grant, reason } => {
            refunds::answer_refund_request::run(entry, caller, *order, *grant, reason)
        }
        Command::RecordRefundResult { payment, refund, attempt, result } => {
            compat::refunds::record_refund_result::run(entry, caller, *payment, (*refund, *attempt), result)
        }
        Command::RecordLostRefund { payment, refund, reason, amounts } => {
            compat::refunds::record_lost_refund::run(entry, caller, *payment, (*refund, *reason), amounts)
        }
        Command::RecordOutsideRefunds { payment, version, outside_minor, failure } => {
            compat::refunds::record_outside_refunds::run(
                entry,
                caller,
                (*payment, *version),
                *outside_minor,
                failure.as_deref(),
            )
        }
        Command::AdmitTicket { ticket, order, gate } => door::admit_ticket::run(entry, caller, *ticket, *order, gate),
        Command::CreateGate { show, name, secret } => {
            door::create_gate::run(entry, caller, *show, name, *secret, &Default::default())
        }
        Command::CreateTaggedGate { show, name, secret, tagged } => {
            door::create_gate::run(entry, caller, *show, name, *secret, tagged)
        }
        Command::ReplaceGate { show, gate, secret, .. } => {
            door::replace_gate::run(entry, caller, *show, *gate, *secret)
        }
        Command::RevokeGate { show, gate } => door::revoke_gate::run(entry, caller, *show, *gate),
        Command::AdmitIssue { scanner, code, scan } => door::admit_issue::run(entry, caller, scanner, *code, *scan),
        Command::UploadScans { scanner, scans } => door::upload_scans::run(entry, caller, scanner, scans),
        Command::UndoAdmission { scanner, ticket, scan } => {
            door::undo_admission::run(entry, caller, scanner, *ticket, *scan)
        }

        Command::CreateShow { details, currency } => {
            let date = crate::command::DateDetails { details: *details.clone(), ..Default::default() };
            shows::create_show::run(entry, caller, &date, *currency, &Default::default())
        }
        Command::ReviseShow { show, details, version } => {
            shows::revise_show::run(entry, caller, *show, details, *version, None)
        }
        Command::MoveShow { show, details, version, refunds_end_ms, message } => {
            let terms = crate::command::MoveTerms { refunds_end_ms: *refunds_end_ms, message: message.clone() };
            shows::revise_show::run(entry, caller, *show, details, *version, Some(terms))
        }
        Command::CancelShow { show, message } => shows::cancel_show::run(entry, caller, *show, message),
        Command::MessageBuyers { show, message } => shows::message_buyers::run(entry, caller, *show, message),
        Command::PublishShow { show } => shows::publish_show::run(entry, caller, *show),
        Command::PutPicture { show, picture } => shows::put_picture::run(entry, caller, *show, picture.as_ref()),
        Command::AddPlannedSeats { show, segments } => shows::add_seats::planned(entry, caller, *show, segments),
        Command::PlaceSeats { show, segments } => shows::place_seats::run(entry, caller, *show, segments),
        Command::PutVenuePicture { show, picture } => {
            shows::put_venue_picture::run(entry, caller, *show, picture.as_ref())
        }
        Command::PutCategory { show, category, new } => {
            shows::put_category::run(entry, caller, *show, *category, new, None)
        }
        Command::PutPricedCategory { show, category, priced } => {
            shows::put_category::run(entry, caller, *show, *category, &priced.new, Some(priced))
        }
        Command::AddSeats { show, segments } => shows::add_seats::run(entry, caller, *show, segments),
        Command::ConfirmOrder { order } => orders::confirm_order::run(entry, caller, *order, &[]),
        Command::ConfirmAnsweredOrder { order, answers, .. } => {
            orders::confirm_order::run(entry, caller, *order, answers)
        }
        Command::SetAnswers { order, answers, .. } => orders::set_answers::run(entry, caller, *order, answers),
        Command::JoinWaitingList { category, quantity } => {
            shows::join_waiting_list::run(entry, caller, *category, *quantity)
        }
        Command::LeaveWaitingList { category } => shows::leave_waiting_list::run(entry, caller, *category),
        Command::OfferTransfer { tickets, email } => {
            transfers::offer_transfer::run(entry, caller, tickets, email.as_deref())
        }
        Command::AcceptTransfer { transfer } => transfers::accept_transfer::run(entry, caller, *transfer, None),
        Command::CancelTransfer { transfer } => transfers::cancel_transfer::run(entry, caller, *transfer),
        Command::ListResale { ticket, price } => transfers::list_resale::run(entry, caller, *ticket, *price),
        Command::WithdrawResale { ticket } => transfers::withdraw_resale::run(entry, caller, *ticket),
        Command::SetSalesSummary { daily } => accounts::set_sales_summary::run(entry, caller, *daily),
        Command::BeginGuest { agent } => accounts::begin_guest::run(entry, agent),
        Command::SetGuestEmail { email } => accounts::set_guest_email::run(entry, caller, email),
        Command::ResumeGuest { user, email, agent } => accounts::resume_guest::run(entry, *user, email, agent),
        Command::OpenOrders { email, orders, agent, .. } => {
            accounts::open_orders::run(entry, caller, (email, orders), agent)
        }
        Command::ClaimGuest { password_hash } => accounts::claim_guest::run(entry, caller, password_hash.as_deref()),
        Command::RequestTickets { user } => accounts::request_tickets::run(entry, *user),
        Command::EraseGuest { user } => accounts::erase_user::guest(entry, caller, *user),
        Command::ResendTickets { user } => accounts::resend_tickets::run(entry, caller, *user),
        Command::CollectGuestOrders => accounts::collect_guest_orders::run(entry, caller),
        Command::IssueTickets(issue) => {
            box_office::issue_tickets::run(entry, caller, &(**issue).clone().into(), &Default::default())
        }
        Command::IssueOrHold { order, tagged } if tagged.replaces.is_some() => {
            box_office::replace_holds::run(entry, caller, order, tagged)
        }
        Command::IssueOrHold { order, tagged } => box_office::issue_tickets::run(entry, caller, order, tagged),
        Command::ConfirmHold { confirmation, tagged } => {
            box_office::confirm_hold::run(entry, caller, confirmation, tagged)
        }
        Command::ExtendHold { order, .. } => box_office::extend_hold::run(entry, caller, *order),
        Command::ReleaseHold { order, version, .. } => box_office::release_hold::run(entry, caller, *order, *version),
        Command::CorrectReceipts { order, .. } => box_office::correct_receipts::run(entry, caller, *order),
        Command::SetBuyerName { order, name } => box_office::set_buyer_name::run(entry, caller, *order, name),
        Command::RefundShowOrder { show, order, part } => {
            box_office::refund_show_order::run(entry, caller, (*show, *order), part)
        }
        Command::RecordRepaid { show, order } => box_office::record_repaid::run(entry, caller, (*show, *order)),
        Command::RelistRefunded { show, order, tickets } => {
            box_office::relist_refunded::run(entry, caller, (*show, *order), tickets)
        }
        Command::CorrectBuyerEmail { show, order, email } => {
            box_office::correct_buyer_email::run(entry, caller, (*show, *order), email)
        }
        Command::ResendOrder { show, order } => box_office::resend_order::run(entry, caller, (*show, *order)),
        Command::ResendAnyOrder { order, .. } => box_office::resend_order::as_operator(entry, caller, *order),
        Command::SetShowPolicy(policy) => shows::set_show_policy::run(entry, caller, *policy),
        Command::SetSellerPolicy { policy, sellers } => {
            shows::set_show_policy::with_sellers(entry, caller, *policy, *sellers)
        }
        Command::RequireApprovedSellers { .. } => shows::set_show_policy::require_approved(entry, caller),
        Command::RequestTestEmail => cluster::test_email::request(entry, caller),
        Command::RecordTestEmail { request, result } => cluster::test_email::record(entry, caller, *request, result),
        Command::PutProfile(details) => organisers::put_profile::run(entry, caller, details, None),
        Command::ConfirmContact { organiser, request } => organisers::confirm_contact::run(entry, *organiser, *request),
        Command::InviteStaff { email, role } => organisers::invite_staff::run(entry, caller, email, *role),
        Command::AcceptInvitation { organiser, invitation } => {
            organisers::accept_invitation::run(entry, caller, *organiser, *invitation)
        }
        Command::RemoveStaff { organiser, invitation } => {
            organisers::remove_staff::run(entry, caller, *organiser, *invitation)
        }
        Command::ChooseWorkplace { organiser } => organisers::choose_workplace::run(entry, caller, *organiser),
        Command::SetOrganiser { user, approved, shows_max } => {
            shows::set_organiser::run(entry, caller, *user, (*approved, *shows_max), &Default::default())
        }
        Command::SetTaggedOrganiser { user, approved, shows_max, tagged } => {
            shows::set_organiser::run(entry, caller, *user, (*approved, *shows_max), tagged)
        }
        Command::SetBankAccount { account, .. } => bank_transfers::set_account::run(entry, caller, account.as_deref()),
        Command::RequestBankTransfer { order, request, .. } => {
            bank_transfers::request::run(entry, caller, *order, request)
        }
        Command::RecordBankMoney { show, order, amount, tagged } => {
            bank_transfers::record_money::run(entry, caller, (*show, *order), *amount, tagged)
        }
        Command::PutRoom { show, mode, secrets } => rooms::put_room::run(entry, caller, *show, *mode, *secrets),
        Command::CloseRoom { show } => rooms::put_room::close(entry, caller, *show),
        Command::CountTokens { show, spans } => rooms::count_tokens::run(entry, caller, *show, spans),
        Command::AdvanceRoom { show, from, to, pace } => {
            rooms::advance_room::run(entry, caller, *show, (*from, *to), *pace)
        }
        Command::EnterRoom { show, token, agent, retry } => {
            rooms::enter_room::run(entry, caller, *show, token, (agent, *retry))
        }
        Command::SetRoomCeiling { passes_per_s } => rooms::set_room_ceiling::run(entry, caller, *passes_per_s),
        Command::RecordProviderRate { payments_per_s } => {
            payments::record_provider_rate::run(entry, caller, *payments_per_s)
        }
        Command::RecordPaymentsElsewhere => payments::record_payments_elsewhere::run(entry, caller),
        Command::RecordProviderRefunds { payment, version, refunds, disputed_minor } => {
            compat::refunds::record_provider_refunds::run(entry, caller, (*payment, *version), refunds, *disputed_minor)
        }
        Command::ReportLostCharge { intent_id, report } => {
            compat::refunds::report_lost_charge::run(entry, caller, intent_id, report)
        }
        Command::RecordManualRefund { order, refund } => {
            refunds::record_manual_refund::run(entry, caller, *order, *refund)
        }
        Command::ResumeSale { show } => shows::resume_sale::run(entry, caller, *show),
        Command::CreateDate { date, currency } => {
            shows::create_show::run(entry, caller, date, *currency, &Default::default())
        }
        Command::ChangeShow { show, version, change, all_dates } => {
            shows::change_show::run(entry, caller, (*show, *version), (change, &Default::default()), *all_dates)
        }
        Command::PutCategoryOnDates { show, category, priced } => {
            shows::put_category_on_dates::run(entry, caller, *show, *category, priced, Dates::All, None)
        }
        Command::DeleteShow { show } => shows::delete_show::run(entry, caller, *show),
        Command::DeleteCategory { show, category, all_dates } => {
            shows::delete_category::run(entry, caller, *show, *category, *all_dates)
        }
        Command::RecordAuthorizedCharge { payment, fence, intent_id, .. } => {
            payments::record_intent::run(entry, caller, *payment, intent_id)?;
            payments::record_authorized::run(entry, caller, *payment, *fence)
        }
        Command::RecordMovements { payment, version, report } => {
            refunds::record_movements::run(entry, caller, (*payment, *version), report)
        }
        Command::RecordLostMovements { intent_id, found, report } => {
            payments::record_lost_movements::run(entry, caller, intent_id, *found, report)
        }
        Command::WithdrawClaim { order, claims, reason, .. } => {
            refunds::withdraw_claim::run(entry, caller, *order, *claims, reason)
        }
        Command::RecordUnpaid { show, order, .. } => box_office::record_unpaid::run(entry, caller, (*show, *order)),
        Command::SettleOverpayment { order, .. } => refunds::settle_overpayment::run(entry, caller, *order),
        Command::PutTaggedProfile { details, tagged } => {
            organisers::put_profile::run(entry, caller, details, Some(tagged))
        }
        Command::CreateTaggedDate { date, currency, tagged } => {
            shows::create_show::run(entry, caller, date, *currency, tagged)
        }
        Command::ChangeTaggedShow { show, version, change, all_dates, tagged } => {
            shows::change_show::run(entry, caller, (*show, *version), (change, tagged), *all_dates)
        }
        Command::PutTaggedCategory { show, category, priced, prices, all_dates, tagged } => {
            let all = if tagged.overwrites.is_some() { Dates::Overwritten } else { Dates::All };
            let dates = if *all_dates { all } else { Dates::One };
            shows::put_category_on_dates::run(
                entry,
                caller,
                *show,
                *category,
                &priced.with_fields(prices, tagged),
                dates,
                tagged.later_starts.as_ref(),
            )
        }
        Command::MoveSeats { show, category, segments, .. } => {
            shows::move_seats::run(entry, caller, *show, *category, segments)
        }
        Command::ExchangeTickets { show, order, exchange, tagged } => {
            box_office::exchange_tickets::run(entry, caller, (*show, *order), exchange, tagged)
        }
        Command::SetPayoutPolicy { change, tagged } => payouts::set_policy::run(entry, caller, change, tagged),
        Command::ApproveRefunds { seller, tagged } => payouts::approve_refunds::run(entry, caller, *seller, tagged),
        Command::RecordPayout { seller, currency, amount_minor, reference, .. } => {
            payouts::pay_out::by_hand(entry, caller, (*seller, *currency), *amount_minor, reference)
        }
        Command::RequestPayout { seller, currency, .. } => {
            payouts::pay_out::by_provider(entry, caller, *seller, *currency)
        }
        Command::AdjustBalance { seller, currency, amount_minor, reason, .. } => {
            payouts::adjust_balance::run(entry, caller, (*seller, *currency), *amount_minor, reason)
        }
        Command::ConnectPayoutAccount { country, .. } => payouts::connect_account::run(entry, caller, country),
        Command::CheckPayoutAccount { .. } => payouts::connect_account::check(entry, caller),
        Command::RecordPayoutReport { provider, report, .. } => {
            payouts::record_report::run(entry, caller, *provider, report)
        }
        Command::MarkSent { order, .. } => payouts::mark_sent::run(entry, caller, *order),
        Command::RefundSale { order, part, .. } => box_office::refund_show_order::sale(entry, caller, *order, part),
        Command::ListTaggedTicket { new, timing, tagged } => {
            tickets::create_tickets::run_one(entry, caller, new, timing, tagged)
        }
        Command::ListTaggedTickets(tickets) => tickets::create_tickets::run(
            entry,
            caller,
            tickets.iter().map(|(new, timing, tagged)| (new, timing, tagged)),
        ),
        Command::ReviseTaggedTicket { ticket, title, price, details, timing, version, tagged } => {
            let (title, details, timing) = (title.as_deref(), details.as_deref(), timing.as_ref());
            let revision =
                tickets::revise_ticket::Revision { title, price: *price, details, timing, version: *version };
            tickets::revise_ticket::run(entry, caller, *ticket, &revision, Some(tagged))
        }
        Command::SetOrderEmail { order, email, .. } => accounts::set_order_email::run(entry, caller, *order, email),
        Command::AcceptTransferAt { transfer, email, .. } => {
            transfers::accept_transfer::run(entry, caller, *transfer, Some(email))
        }
        Command::Edit { .. } | Command::Expecting { .. } => unreachable!("another command has taken its place"),
        Command::PostponeOpenShow { show, starts_ms, .. } => {
            shows::postpone_open_show::run(entry, caller, *show, *starts_ms)
        }
        Command::PinApiKey { key, version, .. } => accounts::pin_api_key::run(entry, caller, *key, *version),
        Command::ImportOrders { show, import, tagged } => {
            box_office::import_orders::run(entry, caller, *show, import, tagged)
        }
        Command::UndoImport { show, file, keys, .. } => box_office::undo_import::run(entry, caller, *show, *file, keys),
        Command::KeepSeat { ticket, .. } => tickets::keep_seat::run(entry, caller, *ticket),
        Command::PutOrganiserLogo { logo, .. } => organisers::put_logo::run(entry, caller, logo.as_ref()),
        Command::CreateDiscount { discount, codes, .. } => {
            discounts::create_discount::run(entry, caller, discount, codes)
        }
        Command::ChangeDiscount { discount, change, tagged } => {
            discounts::change_discount::run(entry, caller, *discount, *change, tagged)
        }
        Command::ListTogether { tickets, split, .. } => listings::list_together::run(entry, caller, tickets, *split),
        Command::ChangeListing { ticket, change } => listings::change_listing::run(entry, caller, *ticket, change),
        Command::SetFaceValues { rule, .. } => listings::set_face_values::run(entry, caller, *rule),
        Command::BarTickets { ticket, with_listing, reason, .. } => {
            listings::bar_tickets::bar(entry, caller, *ticket, *with_listing, reason)
        }
        Command::UnbarTickets { ticket, with_listing, .. } => {
            listings::bar_tickets::unbar(entry, caller, *ticket, *with_listing)
        }
        Command::MergeShows { show, into, .. } => listings::merge_shows::merge(entry, caller, *show, *into),
        Command::LiftMerge { show, .. } => listings::merge_shows::lift(entry, caller, *show),
        Command::PutSeason { season, version, new, .. } => {
            seasons::put_season::run(entry, caller, (*season, *version), new)
        }
        Command::DeleteSeason { season, version, .. } => seasons::put_season::delete(entry, caller, *season, *version),
        Command::PlaceSeasonOrder { order, code, replaces, .. } => {
            seasons::place_season_order::run(entry, caller, order, code.as_deref(), *replaces)
        }
        Command::IssueSeason { order, issue, .. } => seasons::place_season_order::issue(entry, caller, order, issue),
        Command::ReplaceCard { order, seat, .. } => seasons::replace_card::run(entry, caller, *order, *seat),
        Command::MessageHolders { season, message, invites, .. } => {
            seasons::message_holders::run(entry, caller, *season, message, *invites)
        }
        #[cfg(feature = "next-version")]
        Command::ForgetLocks { ticket } => crate::next::forget_locks(entry, caller, *ticket),
    }
}

/// Returns the show whose seats a command of staff takes, with those that it may take from a holder who can renew them.
fn seats_by_staff(command: &Command) -> Option<(ShowId, Option<&[TicketId]>)> {
    Some(match command {
        Command::IssueTickets(issue) => (issue.show, None),
        Command::IssueOrHold { order, tagged } => (order.show, tagged.despite_renewal.as_deref()),
        Command::ConfirmHold { confirmation, tagged } => (confirmation.show, tagged.despite_renewal.as_deref()),
        Command::ExchangeTickets { exchange, tagged, .. } => (exchange.to, tagged.despite_renewal.as_deref()),
        Command::ImportOrders { show, tagged, .. } => (*show, tagged.despite_renewal.as_deref()),
        _ => return None,
    })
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
