//! The steps that seeds must reach. A new command, report or failpoint is required until a list here names it.

use holdfast_events::wire::payments::steps::Step;
use holdfast_ledger::command::Command;
use holdfast_raft::failpoint::Point;
use serde::Deserialize;
use serde::de::value::{Error, StrDeserializer};

use super::Area;

/// The services' requests to the payment provider and the mail server.
const REQUESTS: &str = "authorize capture create_account create_intent email given_back inspect is_ready list money_back \
    onboarding_link refund refund_part refunds transfer transfers void";

/// The services' reports, besides the steps of a payment.
const REPORTS: &str = "/deployment /instances /lost-charges /lost-charges/in-transit /lost-charges/movements \
    /orders/rejected-email /orders/withhold-email \
    /orders/withhold-news /payouts /problems \
    /progress /stage /test-emails /transfer-comparisons /users/link /webhooks /webhooks/disable";

/// The commands that move neither a seat nor money.
const OTHER_COMMANDS: &str = "AcceptInvitation AckOutbox AdmitIssue AdmitTicket AdvanceRoom BeginGuest ChangeEmail \
    ChangePassword CheckPayoutAccount ChooseWorkplace ClaimOperator CloseRoom ConfirmContact ConnectPayoutAccount \
    CorrectBuyerEmail CorrectEmail CorrectReceipts CountTokens CreateApiKey CreateDate CreateGate CreateShow \
    CreateTaggedDate CreateTaggedGate DisableWebhook EnableWebhook EnterRoom EraseGuest EraseUser ForceClaimToken \
    ForgetLocks InviteStaff MessageBuyers NoteOperation OpenOrders PinApiKey PlaceSeats PreferLeaders PublishShow \
    PutOrganiserLogo PutOrganiserWebhook PutPicture PutProfile PutRoom PutTaggedProfile PutVenuePicture PutWebhook \
    RaiseLineage RaiseVersion RecordEmailRejected RecordEmailWithheld RecordLostAddress RecordNewsWithheld \
    RecordPaymentsElsewhere ResendAnyOrder \
    RecordProgress RecordProviderRate RecordTestEmail RefreshSession RegisterNodeKey RegisterServiceKey \
    RemoveOrganiserWebhook RemoveStaff RemoveWebhook ReplaceGate RequestReset RequestTestEmail RequestTickets \
    RequestVerification RequireApprovedSellers ResendOrder ResendTickets ResetPassword ResumeGuest RetireNodeKey \
    RevokeApiKey RevokeGate RevokeServiceKey SetAnswers SetBankAccount SetBootstrapToken SetBranding SetBuyerName \
    SetDeployment SetFaceValues SetGuestEmail SetOrderEmail SetOrganiser SetPaymentMethods SetPolicy SetQuotas SetRoles \
    SetRoomCeiling SetSalesSummary SetSellerPolicy SetShopSettings SetShowPolicy SetTaggedOrganiser SetVisitorQuotas \
    SignIn SignOut SignUp UnbanUser UndoAdmission UnwatchByLink UnwatchTicket UploadScans VerifyEmail WatchTicket";

/// The other steps that seeds need not reach, by their reason. The manual has the same table.
pub const EXCEPTIONS: &[(&str, &str)] = &[
    (
        "Only the log of an older release has it",
        "AskRefund EditTicket MoveShow PlaceAtStandardPrices PutCategory RecordAuthorized RecordDispute \
         RecordExternalRefund RecordLostRefund RecordOutsideRefunds RecordProviderRefunds RecordRefundFailed \
         RecordRefundPending RecordRefunded ReportLostCharge RequestRefund ReviseShow ReviseTaggedTicket ReviseTicket",
    ),
    ("It needs a provider that refuses to list a charge's refunds", "RecordRefundResult /payments/refund-result"),
    (
        "It needs a restore between two steps of one payment or sale, which few seeds hit",
        "RecordChargeInTransit ResumeSale SettleLostCharge /lost-charges/in-transit",
    ),
    ("It only compares two values before a command that seeds reach", "Expecting"),
    ("It needs an emailed link, which no client opens", "ClaimGuest CollectGuestOrders"),
    (
        "Seeds have no webhooks, alerts, test emails, limits on emails or keys of Stripe",
        "/orders/rejected-email /orders/withhold-email /orders/withhold-news /problems \
        /stage /test-emails /webhooks /webhooks/disable",
    ),
];

/// Returns the names of an enum's variants. Serde's error for an unknown variant lists them.
fn variants<'a, T: Deserialize<'a>>() -> Vec<String> {
    let error = T::deserialize(StrDeserializer::<Error>::new("?")).err().map(|error| error.to_string());
    error.unwrap_or_default().split('`').skip(3).step_by(2).map(str::to_string).collect()
}

/// Returns all steps of an area.
pub fn names(area: Area) -> Vec<String> {
    match area {
        Area::Command => variants::<Command>(),
        Area::Service => {
            let of_payments = variants::<Step>().into_iter().map(|step| format!("/payments/{step}"));
            REQUESTS.split(' ').chain(REPORTS.split(' ')).map(str::to_string).chain(of_payments).collect()
        }
        Area::Storage => Point::ALL.iter().map(|point| point.name().into()).collect(),
    }
}

fn optional() -> impl Iterator<Item = &'static str> {
    EXCEPTIONS.iter().map(|(_, names)| *names).chain([OTHER_COMMANDS]).flat_map(|names| names.split(' '))
}

pub fn is_required(name: &str) -> bool {
    optional().all(|other| other != name)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::Value;

    use super::*;
    use crate::reach::report_name;

    #[test]
    fn the_lists_name_only_steps_that_exist() {
        let known: BTreeSet<String> = Area::ALL.into_iter().flat_map(names).collect();
        assert_eq!(optional().filter(|name| !known.contains(*name)).collect::<Vec<_>>(), [""; 0]);
    }

    #[test]
    fn every_route_to_which_a_service_writes_is_a_step() {
        let api: Value = serde_json::from_str(include_str!("../../../api/openapi.json")).unwrap();
        let is_report = |(path, methods): &(&String, &Value)| {
            path.starts_with("/api/services/") && methods.as_object().unwrap().keys().any(|method| method != "get")
        };
        let paths = api["paths"].as_object().unwrap().iter().filter(is_report);
        let routes: BTreeSet<String> = paths.map(|(path, _)| report_name(path)).collect();
        assert_eq!(routes, REPORTS.split(' ').chain(["/payments/{step}"]).map(str::to_string).collect());
    }
}
