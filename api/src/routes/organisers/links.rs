//! The signed tokens of invitations, and of the links that confirm a contact address.
//!
//! They do not expire by themselves: the ledger knows whether their request is open, and why it is not.

use holdfast_ledger::id::{RequestId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::app::App;
use crate::app::token::Purpose;
use crate::extract::body::JsonBody;
use crate::extract::session;
use crate::wire::error::ApiError;
use crate::wire::fields::Members;

/// The claims of a token.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Claims {
    /// The organiser.
    pub sub: UserId,
    pub request: RequestId,
}

#[derive(Deserialize, ToSchema)]
#[schema(as = OrganiserToken)]
pub(super) struct TokenBody {
    /// The token of the emailed link.
    token: String,
}

impl Members for TokenBody {}

impl Claims {
    pub fn token(self, app: &App, purpose: Purpose) -> String {
        app.tokens.sign(purpose, self, app.now_s(), None)
    }

    /// Returns the claims of the token in a request's body, or 400.
    pub(super) async fn read(app: &App, purpose: Purpose, body: &JsonBody) -> Result<Claims, ApiError> {
        let TokenBody { token } = body.parse_known()?;
        let message = "This link is incomplete or not one of this shop; copy all of it from the email";
        let claims = session::read_token(app, purpose, token.trim()).await?;
        claims.ok_or_else(|| ApiError::bad_field("token", "link_invalid", message))
    }
}
