//! `holdfast import`: a CSV file or an Excel workbook becomes tickets, the seating plan of a show, or its sales from
//! another system. The import pages read files by the same code.

mod args;
mod output;
mod plan;
mod sales;
mod tickets;

use std::path::Path;
use std::time::Duration;

pub use args::ImportArgs;
use holdfast_intake::file::Limits;
use serde_json::json;

use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;

/// How long the sign-in is retried.
const SIGN_IN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a later request is retried. A large import has to wait for the next minute of its rate limit.
const RETRY_TIMEOUT: Duration = Duration::from_secs(75);
/// The account that is used by default, and created if it is missing.
const DEFAULT_EMAIL: &str = "seller@holdfast.example";
const DEFAULT_PASSWORD: &str = "holdfast-development";

/// Imports the file; fails if a line was rejected.
pub async fn run(args: ImportArgs) -> Result<(), Failure> {
    let client = Client::new(&args.url, SIGN_IN_TIMEOUT)?;
    let bytes = bounded(&args.file)?;
    if let Some(show) = args.plan.show {
        return signed_in(&args, &client, async |client, account| match args.sales.sold {
            true => sales::import(&args, show, &bytes, client, account).await,
            false => plan::import(&args, show, &bytes, client, account).await,
        })
        .await;
    }
    let listing = args.read_tickets(&bytes)?;
    signed_in(&args, &client, async |client, account| tickets::import(&args, &listing, client, account).await).await
}

/// Runs an import in its own session, and signs out afterwards. Leaked sessions would eventually evict the seller's
/// others.
async fn signed_in(
    args: &ImportArgs,
    client: &Client,
    import: impl AsyncFnOnce(&Client, &Account) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let email = args.email.as_deref().unwrap_or(DEFAULT_EMAIL);
    let password = args.password.as_deref().unwrap_or(DEFAULT_PASSWORD);
    let account = client.account(email, password, 0).await?;
    let result = import(&Client::new(&args.url, RETRY_TIMEOUT)?, &account).await;
    // The result of the import does not depend on this response.
    let _ = client.send(ApiRequest::post("/api/users/signout", json!({})).by(&account)).await;
    result
}

/// Reads the file, unless it is too large.
fn bounded(path: &Path) -> Result<Vec<u8>, Failure> {
    let to_failure = |error: std::io::Error| Failure::usage(format!("{}: {error}", path.display()));
    let length = std::fs::metadata(path).map_err(to_failure)?.len();
    if length > Limits::LOCAL.file_bytes as u64 {
        let (is, max) = (length >> 20, Limits::LOCAL.file_bytes >> 20);
        return Err(Failure::usage(format!("{}: {is} MB, and at most {max} MB are read", path.display())));
    }
    std::fs::read(path).map_err(to_failure)
}
