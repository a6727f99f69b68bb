//! `holdfast events tail` and `replay`: the stream's messages, one in each line.

use std::time::Duration;

use clap::Args;
use holdfast_events::broker::{
    Connection, Delivery, Message, Pull, PullSettings, StartAt, ledger_stream, newest_lineage,
};
use holdfast_events::wire::header;
use serde_json::{Map, Value, json};

use super::{BrokerArgs, failed};
use crate::failure::{Exit, Failure};
use crate::stop;

/// Number of messages that are fetched at once.
const BATCH: usize = 100;
/// Time that a fetch waits. Then the command checks whether a new lineage has begun.
const FETCH_WAIT: Duration = Duration::from_secs(2);

#[derive(Debug, Args)]
pub struct TailArgs {
    #[command(flatten)]
    nats: BrokerArgs,
    /// Begin after this event instead of now
    #[arg(long, value_name = "N")]
    after: Option<u64>,
    /// Only these subjects, such as ledger.v1.ticket.>
    #[arg(long, value_name = "SUBJECTS")]
    filter: Option<String>,
}

#[derive(Debug, Args)]
pub struct ReplayArgs {
    #[command(flatten)]
    nats: BrokerArgs,
    /// The first event; without it, the first that the stream holds
    #[arg(long, value_name = "N")]
    from: Option<u64>,
    /// The last event; without it, the last that the stream holds now
    #[arg(long, value_name = "N")]
    to: Option<u64>,
    /// Only these subjects, such as ledger.v1.ticket.>
    #[arg(long, value_name = "SUBJECTS")]
    filter: Option<String>,
}

pub async fn tail(args: TailArgs) -> Result<(), Failure> {
    let connection = args.nats.connect().await?;
    let mut stopping = stop::flag(false);
    let mut start = args.after.map_or(StartAt::New, |after| StartAt::Seq(after + 1));
    loop {
        let lineage = current(&*connection).await?;
        let pull = open(&*connection, lineage, args.filter.clone(), start).await?;
        loop {
            let fetched = tokio::select! {
                biased;
                _ = stopping.wait_for(|raised| *raised) => return Ok(()),
                fetched = pull.fetch(BATCH, FETCH_WAIT) => fetched.map_err(failed)?,
            };
            if fetched.is_empty() && current(&*connection).await? != lineage {
                // A restored ledger has a separate stream, which is read from its first message.
                start = StartAt::First;
                break;
            }
            print(fetched, args.nats.json).await?;
        }
    }
}

pub async fn replay(args: ReplayArgs) -> Result<(), Failure> {
    let connection = args.nats.connect().await?;
    let lineage = current(&*connection).await?;
    let stream = ledger_stream(lineage);
    let state = connection.state(&stream).await.map_err(failed)?;
    let state = state.ok_or_else(|| absent(&format!("there is no stream {stream}")))?;
    let (from, to) = (args.from.unwrap_or(state.first), args.to.unwrap_or(state.last).min(state.last));
    let missing = (args.from.unwrap_or(1) < state.first).then(|| {
        format!("the beginning is missing: {stream} begins with event {}; read older events from the API", state.first)
    });
    let pull = open(&*connection, lineage, args.filter, StartAt::Seq(from.max(state.first))).await?;
    loop {
        let mut fetched = pull.fetch(BATCH, FETCH_WAIT).await.map_err(failed)?;
        let is_end = fetched.is_empty() || fetched.iter().any(|delivery| delivery.seq >= to);
        fetched.retain(|delivery| delivery.seq <= to);
        print(fetched, args.nats.json).await?;
        if !is_end {
            continue;
        }
        return match missing {
            Some(missing) if args.from.is_some() => Err(Failure::failed(format!("--from {from}: {missing}"))),
            missing => {
                missing.inspect(|missing| say_aside!("{missing}"));
                Ok(())
            }
        };
    }
}

/// Returns the lineage whose stream gets new events.
async fn current(connection: &dyn Connection) -> Result<u16, Failure> {
    let newest = newest_lineage(connection).await.map_err(failed)?;
    newest.ok_or_else(|| absent("there is no stream of events"))
}

/// Makes the error for a stream that the broker does not have.
fn absent(found: &str) -> Failure {
    Failure::new(Exit::Refused, format!("--nats: {found}: start the nodes with --nats, which makes it"))
}

async fn open(
    connection: &dyn Connection,
    lineage: u16,
    filter: Option<String>,
    start: StartAt,
) -> Result<Box<dyn Pull>, Failure> {
    let settings =
        PullSettings { durable: None, filter, start, ack_wait: Duration::from_secs(60), ack_pending_max: 4 * BATCH };
    connection.pull(&ledger_stream(lineage), settings).await.map_err(failed)
}

async fn print(fetched: Vec<Delivery>, as_json: bool) -> Result<(), Failure> {
    for delivery in fetched {
        match as_json {
            true => say!("{}", object(delivery.seq, &delivery.message)),
            false => say!("{}", line(delivery.seq, &delivery.message)),
        }
        delivery.ack().await.map_err(failed)?;
    }
    Ok(())
}

/// Formats a message for display: number, time, type, entity, version, body.
pub fn line(seq: u64, message: &Message) -> String {
    let header = |name| message.header(name).unwrap_or("?");
    let body = String::from_utf8_lossy(&message.body);
    let (time, name) = (header(header::CE_TIME), header(header::CE_TYPE));
    format!("{seq}  {time}  {name}  {} v{}  {body}", header(header::CE_SUBJECT), header(header::VERSION))
}

/// Formats a message as JSON: its number, its headers, and its body under `data`.
pub fn object(seq: u64, message: &Message) -> Value {
    let mut object = Map::from_iter([("streamSeq".to_string(), json!(seq.to_string()))]);
    object.insert("subject".into(), json!(message.subject));
    let ours = message.headers.iter().filter(|(name, _)| !name.starts_with("Nats-"));
    let headers: Map<String, Value> = ours.map(|(name, value)| (name.to_string(), json!(value))).collect();
    object.insert("headers".into(), headers.into());
    let body = serde_json::from_slice(&message.body);
    object.insert("data".into(), body.unwrap_or_else(|_| json!(String::from_utf8_lossy(&message.body))));
    object.into()
}
