//! Sellers' balances, payouts and deliveries.

mod account;
mod balances;
mod deliveries;
mod operator;
mod policy;
mod statements;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::REFUNDS;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(balances::seller_balance), Need::Read, Load::Exempt)
        .route(routes!(statements::seller_statement), Need::Read, Load::Exempt)
        .route(routes!(balances::payout_terms), Need::Read, Load::Exempt)
        .route(routes!(account::payout_account), Need::Read, Load::Exempt)
        .route(routes!(account::connect_payout_account), Need::SignIn, Load::Exempt)
        .errors(&["payout_account_pending payout_account_refused payouts_off too_many_payout_accounts"])
        .route(routes!(deliveries::awaited_deliveries), Need::SellOrRead, Load::Exempt)
        .route(routes!(deliveries::overdue_deliveries), Need::SignIn, Load::Exempt)
        .route(routes!(deliveries::stranded_deliveries), Need::SignIn, Load::Exempt)
        .route(routes!(deliveries::mark_sent), Need::Sell, Load::Exempt)
        .errors(&["delivery_missed"])
        .route(routes!(deliveries::refund_sale), Need::Sell, Load::Exempt)
        .errors(&[REFUNDS])
        .route(routes!(policy::payout_policy), Need::SignIn, Load::Exempt)
        .route(routes!(policy::set_payout_policy), Need::SignIn, Load::Exempt)
        .errors(&["user_not_found"])
        .route(routes!(operator::all_balances), Need::SignIn, Load::Exempt)
        .route(routes!(operator::balance_totals), Need::SignIn, Load::Exempt)
        .route(routes!(statements::all_statements), Need::SignIn, Load::Exempt)
        .route(routes!(operator::approve_refunds), Need::SignIn, Load::Exempt)
        .errors(&["not_as_expected user_not_found"])
        .route(routes!(operator::unknown_transfers), Need::SignIn, Load::Exempt)
        .route(routes!(operator::pay_out), Need::SignIn, Load::Exempt)
        .errors(&["balances_updating payout_account_not_ready payout_exceeds_due payout_exists payout_in_progress"])
        .errors(&["not_as_expected payouts_off payouts_paused user_not_found"])
        .route(routes!(operator::adjust_balance), Need::SignIn, Load::Exempt)
        .errors(&["payouts_off user_not_found"])
}
