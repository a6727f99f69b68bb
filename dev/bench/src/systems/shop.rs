//! PostgreSQL behind the thin service: the service's process, and its clients over HTTP.

use std::net::SocketAddr;
use std::path::Path;

use holdfast_measure::process::Guarded;
use hyper::StatusCode;
use serde::Deserialize;

use super::postgres::PostgresServer;
use super::service::PASSWORD;
use crate::Outcome;
use crate::http::{Http, Reply, wait_for};
use crate::load::{Client, Measured, Response, Turn, drive};
use crate::machine::free_ports;
use crate::work::{Work, buyer, hold_keys};

pub struct Shop {
    address: SocketAddr,
    process: Guarded,
}

impl Shop {
    pub async fn start(holdfast: &Path, log: &Path, postgres: &PostgresServer) -> Outcome<Shop> {
        let [port] = free_ports()?;
        let address = SocketAddr::from(([127, 0, 0, 1], port));
        let program = std::env::current_exe()?.display().to_string();
        let database = postgres.port.to_string();
        let listen = address.to_string();
        let command = [program.as_str(), "service", "--listen", &listen, "--database-port", &database];
        let mut process =
            Guarded::start(holdfast, command[0].as_ref(), &command[1..], &[(PASSWORD, &postgres.password)], log)?;
        let is_up = |reply: &Reply| reply.status == StatusCode::OK;
        wait_for(&mut process, (address, "/livez"), "the service before PostgreSQL", is_up).await?;
        Ok(Shop { address, process })
    }

    /// Does one turn over HTTP.
    pub async fn turn(&mut self, postgres: &mut PostgresServer, turn: &Turn) -> Outcome<Measured> {
        let tickets = turn.work.tickets(turn.pieces);
        let first = postgres.prepare(turn).await?;
        let buyers = turn.work.buyers(turn.pieces, turn.clients);
        let mut clients = Vec::with_capacity(turn.clients);
        for _ in 0..turn.clients {
            clients.push(Visitor { http: Http::open(self.address).await?, work: turn.work, first, tickets, buyers });
        }
        let mut processes = postgres.processes();
        processes.extend(self.processes());
        drive(clients, turn, &processes).await
    }

    pub fn processes(&self) -> Vec<u32> {
        vec![self.process.pid()]
    }
}

/// One client with its connection.
struct Visitor {
    http: Http,
    work: Work,
    /// The first of the turn's tickets.
    first: i64,
    tickets: usize,
    buyers: usize,
}

#[derive(Deserialize)]
struct Created {
    id: i64,
}

impl Client for Visitor {
    async fn work(&mut self, piece: usize) -> Outcome<Response> {
        let ticket = self.first + (piece % self.tickets) as i64;
        let reply = match self.work {
            Work::Lock | Work::HalfRate | Work::Hot => self.lock(ticket, piece).await?,
            Work::Standing | Work::Adjacent => {
                let (show, buyer, seated) = (self.first, buyer(piece, self.buyers), self.work == Work::Adjacent);
                self.http.post("/best", None, format!(r#"{{"show":{show},"buyer":{buyer},"seated":{seated}}}"#)).await?
            }
            Work::Hold => {
                let [hold_key, confirm_key] = hold_keys();
                let body = format!(r#"{{"show":{},"buyer":{piece},"key":"{hold_key}"}}"#, self.first);
                let held = self.http.post("/holds", None, body).await?;
                if held.status != StatusCode::CREATED {
                    return Ok(response(&held));
                }
                let Created { id } = serde_json::from_slice(&held.body)?;
                self.http.post("/confirmations", None, format!(r#"{{"order":{id},"key":"{confirm_key}"}}"#)).await?
            }
            Work::Ticket => self.http.get(&format!("/tickets/{ticket}")).await?,
            Work::Page => self.http.get("/tickets").await?,
            Work::Nothing => self.http.get("/livez").await?,
            Work::Purchase => {
                self.http.get(&format!("/tickets/{ticket}")).await?;
                let locked = self.lock(ticket, piece).await?;
                if locked.status != StatusCode::CREATED {
                    return Ok(response(&locked));
                }
                let Created { id } = serde_json::from_slice(&locked.body)?;
                self.http.post("/payments", None, format!(r#"{{"order":{id},"token":"tok_visa"}}"#)).await?
            }
        };
        Ok(response(&reply))
    }
}

impl Visitor {
    async fn lock(&mut self, ticket: i64, piece: usize) -> Outcome<Reply> {
        let buyer = buyer(piece, self.buyers);
        self.http.post("/orders", None, format!(r#"{{"ticket":{ticket},"buyer":{buyer}}}"#)).await
    }
}

fn response(reply: &Reply) -> Response {
    match reply.status {
        StatusCode::OK | StatusCode::CREATED => Response::Done,
        StatusCode::CONFLICT => Response::Rejected,
        status => Response::Failed(status.as_u16().to_string()),
    }
}
