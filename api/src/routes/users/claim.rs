//! The first operator: a user claims the role with the token that the cluster printed at bootstrap.

use aws_lc_rs::digest::{SHA256, digest};
use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::outcome::Refusal;
use holdfast_model::users::AccountView;
use http::HeaderMap;

use super::account::{account_of, account_response};
use super::credentials::{session_of, with_session};
use super::guesses::AttemptOwner;
use super::operator_passwords;
use crate::app::signing_key::base64url_encode;
use crate::app::{App, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::session::Caller;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, request};
use crate::wire::shapes::IfMatchParam;

/// Random bytes of a token.
const TOKEN_BYTES: usize = 24;

/// Returns a new token, and its hash for the ledger ([`Command::SetBootstrapToken`]).
pub fn new_operator_token() -> (String, Vec<u8>) {
    let token = base64url_encode(&rand::random::<[u8; TOKEN_BYTES]>());
    let hash = hash_of(&token);
    (token, hash)
}

fn hash_of(token: &str) -> Vec<u8> {
    digest(&SHA256, token.as_bytes()).as_ref().to_vec()
}

const BAD_TOKEN: &str = "This is not the token that was printed";

request! {
    pub(super) struct Claim<'a> {
        /// The token that the first node has printed.
        token: Required<String>,
    }
}

/// `POST /api/users/claim-operator`: makes the caller the first operator. This works once for each cluster.
#[utoipa::path(
    post, path = "/api/users/claim-operator", tag = "users", security(("session" = [])), params(IfMatchParam),
    request_body = Claim,
    responses((status = 200, description = "The account, with its new role", body = AccountView))
)]
pub async fn claim_operator(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let token = {
        let claim: Claim = body.parse_known()?;
        let mut errors = FieldErrors::default();
        let token = fields::text(claim.token).map(|text| text.trim().to_string()).filter(|text| !text.is_empty());
        let token = errors.require(token, "token", BAD_TOKEN);
        errors.settle(token)?
    };
    AttemptOwner::Session(caller.signed_in.user).count(&app, "operator token")?;
    operator_passwords::check_stored(&app, caller.signed_in.user, "token").await?;
    let command = Command::ClaimOperator { token_hash: hash_of(&token).into() };
    match precondition::propose(&app, &caller, &headers, command).await? {
        Ok(done) => {
            let id = caller.signed_in.user;
            let response = account_response(id, &app.read_own(done.index, |state| account_of(state, id)).await?)?;
            Ok(with_session(&app, response, session_of(&done)))
        }
        Err(RefusedCommand { refusal: Refusal::BootstrapRefused, .. }) => {
            Err(ApiError::bad_field("token", "bootstrap_refused", BAD_TOKEN))
        }
        Err(rejected) => Err(rejected.into()),
    }
}
