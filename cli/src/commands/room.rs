//! `holdfast room verify`: checks a waiting room's public record. It shares no code with the ledger, and needs no account.

use std::time::Duration;

use clap::{Args, Subcommand};
use data_encoding::BASE64URL_NOPAD;
use holdfast_events::wire::time::rfc3339;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::client::{ApiRequest, Client};
use crate::failure::Failure;
use crate::hex::{hex, parse_bytes};

const TIMEOUT: Duration = Duration::from_secs(60);
/// The number of violations that are printed.
const VIOLATIONS_MAX: usize = 20;

/// Check the waiting room of a show
#[derive(Debug, Subcommand)]
pub enum RoomCommand {
    Verify(VerifyArgs),
}

/// Verify the lottery and the order of a waiting room from its public record
///
/// Checks that the secret matches its commitment, that every pass has the rank that follows from the secret, and that none
/// was issued before its rank was called. A sale that was postponed has several draws, and each is checked.
/// It cannot show that nobody read the secret in advance, for example in a backup.
/// The exit code is 1 if a check fails, or if the room has not opened yet.
#[derive(Debug, Args)]
pub struct VerifyArgs {
    /// Address of the show's page, such as https://tickets.example/shows/00000000000000070000000a
    #[arg(value_name = "URL")]
    show: String,
    /// The commitment that was published before the sale; without it, only the record's own is checked
    #[arg(long, value_name = "HEX")]
    commitment: Option<String>,
    /// A token, or its short form from the waiting room's page, whose rank is to be reported
    #[arg(long, value_name = "TOKEN")]
    token: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Head {
    commitment: String,
    secret: Option<String>,
    opens_at_ms: u64,
    passes: usize,
    closures: u32,
    draws: u32,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Advance {
    frontier: String,
    at_ms: u64,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Pass {
    rank: String,
    subject: String,
    at_ms: u64,
}

/// The record of a draw that has opened. Ranks and frontiers are 32 hex digits, and compare as strings.
struct Record {
    head: Head,
    secret: Vec<u8>,
    advances: Vec<Advance>,
    passes: Vec<Pass>,
}

pub async fn run(RoomCommand::Verify(args): RoomCommand) -> Result<(), Failure> {
    let (url, show) = args
        .show
        .split_once("/shows/")
        .ok_or_else(|| Failure::usage(format!("{} is not the address of a show: it has no /shows/", args.show)))?;
    let show = show.split(['/', '?', '#']).next().unwrap_or_default();
    let unreadable = || Failure::usage("--token is neither a token nor SUBJECT-TIME");
    let token = args.token.as_deref().map(|token| read_token(token.trim()).ok_or_else(unreadable)).transpose()?;
    let client = Client::new(&[url.trim_end_matches("/api").to_string()], TIMEOUT)?;
    let last = Record::fetch(&client, show, None).await?;
    let (mut records, closures) = (Vec::new(), last.head.closures);
    for draw in 1..last.head.draws {
        records.push(Record::fetch(&client, show, Some(draw)).await?);
    }
    let mut violations: Vec<String> = records.iter().chain([&last]).flat_map(Record::violations).collect();
    let has = |published: &String| {
        records.iter().chain([&last]).any(|record| published.trim().eq_ignore_ascii_case(&record.head.commitment))
    };
    if !args.commitment.as_ref().is_none_or(has) {
        violations.insert(0, format!("the record has another commitment: {}", last.head.commitment));
    }
    if !violations.is_empty() {
        violations.iter().take(VIOLATIONS_MAX).for_each(|violation| say!("{violation}"));
        return Err(Failure::failed(format!("the record fails {} checks", violations.len())));
    }
    records.push(last);
    for (number, record) in (1..).zip(&records) {
        if records.len() > 1 {
            let fate = if number < records.len() { "which a postponement of the sale ended" } else { "which counts" };
            say!("draw {number} of {}, {fate}:", records.len());
        }
        say!("the secret matches the commitment {}", record.head.commitment);
        say!("{} advances and {} passes: no pass came before its turn", record.advances.len(), record.passes.len());
        if let Some((subject, issued_ms)) = &token {
            say!("{}", record.describe(subject, *issued_ms));
        }
    }
    if closures > 0 {
        say!("the room was closed {closures} times; tickets were then sold without passes");
    }
    Ok(())
}

/// Returns the subject and time of a token, or of its short form.
fn read_token(token: &str) -> Option<(Vec<u8>, u64)> {
    let Some(claims) = token.split('.').nth(1) else {
        let (subject, issued_ms) = token.split_once('-')?;
        return parse_bytes(subject, 16).zip(issued_ms.parse().ok());
    };
    let claims: Value = serde_json::from_slice(&BASE64URL_NOPAD.decode(claims.as_bytes()).ok()?).ok()?;
    parse_bytes(claims["sub"].as_str()?, 16).zip(claims["at"].as_u64())
}

fn parsed<T: DeserializeOwned>(value: Value) -> Result<T, Failure> {
    serde_json::from_value(value).map_err(|error| Failure::failed(format!("the record is malformed: {error}")))
}

/// Returns the time in a rank, which is 0 in the lottery.
fn time_of(rank: &str) -> Option<u64> {
    u64::from_str_radix(rank.get(..16).filter(|_| rank.len() == 32)?, 16).ok()
}

impl Record {
    /// Reads the passes before the advances, so that a running sale yields no pass without its advance.
    async fn fetch(client: &Client, show: &str, draw: Option<u32>) -> Result<Record, Failure> {
        let path = format!("/api/shows/{show}/room/record");
        let query = draw.map(|draw| format!("?draw={draw}")).unwrap_or_default();
        let head = client.send(ApiRequest::get(format!("{path}{query}"))).await?;
        let head: Head = parsed(head.expect(200, "reading the record")?)?;
        let Some(secret) = &head.secret else {
            let (opens, commitment) = (rfc3339(head.opens_at_ms).as_str().to_owned(), &head.commitment);
            return Err(Failure::failed(format!("the room opens at {opens}; note its commitment: {commitment}")));
        };
        let secret = parse_bytes(secret, 32).ok_or_else(|| Failure::failed("the secret is not 32 bytes in hex"))?;
        let passes = parsed(client.list(&format!("{path}/passes{query}"), None, usize::MAX).await?.into())?;
        let advances = parsed(client.list(&format!("{path}/advances{query}"), None, usize::MAX).await?.into())?;
        Ok(Record { head, secret, advances, passes })
    }

    fn rank(&self, subject: &[u8], issued_ms: u64) -> String {
        let hash = Sha256::digest([&self.secret, subject].concat());
        format!("{:016x}{}", if issued_ms < self.head.opens_at_ms { 0 } else { issued_ms }, hex(&hash[..8]))
    }

    /// Returns when the frontier passed a rank.
    fn called_ms(&self, rank: &str) -> Option<u64> {
        self.advances.get(self.advances.partition_point(|it| it.frontier.as_str() <= rank)).map(|it| it.at_ms)
    }

    fn violations(&self) -> Vec<String> {
        let (mut found, commitment) = (Vec::new(), &self.head.commitment);
        let mut check = |holds: bool, violation: &dyn Fn() -> String| found.extend((!holds).then(violation));
        check(hex(&Sha256::digest(&self.secret)) == *commitment, &|| "the secret is not the committed one".into());
        check(self.passes.len() >= self.head.passes, &|| {
            format!("the record lacks some of {} passes", self.head.passes)
        });
        for (before, after) in self.advances.iter().zip(self.advances.iter().skip(1)) {
            let is_forward = before.frontier < after.frontier && before.at_ms <= after.at_ms;
            check(is_forward, &|| format!("the frontier went back near {}", after.frontier));
        }
        for Advance { frontier, at_ms } in &self.advances {
            let is_in_time = *at_ms >= self.head.opens_at_ms && time_of(frontier).is_some_and(|ms| ms <= *at_ms);
            check(is_in_time, &|| format!("the frontier moved to {frontier} too early"));
        }
        for (before, after) in self.passes.iter().zip(self.passes.iter().skip(1)) {
            check(before.rank < after.rank, &|| format!("rank {} is used twice, or out of order", after.rank));
        }
        for Pass { rank, subject, at_ms } in &self.passes {
            let drawn = parse_bytes(subject, 16).zip(time_of(rank)).map(|(subject, ms)| self.rank(&subject, ms));
            check(drawn.as_ref() == Some(rank), &|| format!("rank {rank} does not follow from the secret"));
            let was_called = self.called_ms(rank).is_some_and(|called_ms| called_ms <= *at_ms);
            check(was_called, &|| format!("rank {rank} got a pass before it was called"));
        }
        found
    }

    /// Returns what became of a token.
    fn describe(&self, subject: &[u8], issued_ms: u64) -> String {
        let rank = self.rank(subject, issued_ms);
        let by = if issued_ms < self.head.opens_at_ms { "lot" } else { "time" };
        let before = self.passes.partition_point(|pass| pass.rank < rank);
        let fate = match (self.called_ms(&rank), self.passes.get(before).filter(|pass| pass.rank == rank)) {
            (None, _) => "it has not been called".to_string(),
            (Some(called_ms), None) => format!("it was called at {}, and has no pass", rfc3339(called_ms).as_str()),
            (Some(called_ms), Some(pass)) => {
                format!(
                    "it was called at {}, and got its pass at {}",
                    rfc3339(called_ms).as_str(),
                    rfc3339(pass.at_ms).as_str()
                )
            }
        };
        format!("the token has rank {rank}, by {by}, after {before} passes; {fate}")
    }
}
