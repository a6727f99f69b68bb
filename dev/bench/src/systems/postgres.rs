//! PostgreSQL, and its clients without HTTP. Each client has a separate connection.
//!
//! It runs as one server, or as a primary with two standbys. Then a commit waits until one standby has it on its disk,
//! too. So the loss of one machine loses no acknowledged commit, as with three nodes of Holdfast.

use std::fs::DirBuilder;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_measure::process::Guarded;
use sqlx_core::connection::{ConnectOptions, Connection};
use sqlx_core::row::Row;
use sqlx_postgres::{PgConnectOptions, PgConnection, PgSslMode};

use super::instance::{Programs, USER};
use super::{hall, holds, sql};
use crate::Outcome;
use crate::load::{Client, Measured, Response, Turn, drive};
use crate::machine::{free_ports, output_of};
use crate::work::{Work, buyer, hold_keys};

/// The names of the standbys, where there are any.
pub const STANDBYS: [&str; 2] = ["one", "two"];
const START_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub struct PostgresServer {
    admin: PgConnection,
    pub options: PgConnectOptions,
    pub port: u16,
    pub password: String,
    pub version: String,
    /// The highest id of a ticket or counter so far.
    tickets: i64,
    process: Guarded,
    /// The servers that copy each change.
    standbys: Vec<Guarded>,
}

impl PostgresServer {
    /// Starts the server on a new directory, with a standby for each of the names.
    pub async fn start(holdfast: &Path, dir: &Path, standbys: &[&str]) -> Outcome<PostgresServer> {
        let programs = Programs::find()?;
        // Nobody else on this machine may read the password.
        DirBuilder::new().mode(0o700).create(dir)?;
        let password = format!("{:032x}", rand::random::<u128>());
        let secret = dir.join("password");
        std::fs::write(&secret, &password)?;
        if crate::machine::is_root() {
            output_of(Path::new("chown"), &["-R", &format!("{USER}:{USER}"), &dir.to_string_lossy()])?;
        }
        let data = dir.join("data");
        programs.initialise(&data, &secret)?;

        let [port] = free_ports()?;
        let log = dir.with_extension("log");
        let mut process = programs.serve(holdfast, &data, port, &replication(standbys), &log)?;
        let options = PgConnectOptions::new_without_pgpass()
            .host("127.0.0.1")
            .port(port)
            .username(USER)
            .password(&password)
            .database(USER)
            .ssl_mode(PgSslMode::Disable)
            .disable_statement_logging();
        let admin = connect(&options, &mut process).await?;
        let version = programs.version.clone();
        let mut server =
            PostgresServer { admin, options, port, password, version, tickets: 0, process, standbys: Vec::new() };
        for name in standbys {
            server.add_standby(&programs, holdfast, dir, name)?;
        }
        // Without them the first commit would wait for ever.
        server.wait_for_standbys().await?;
        for statement in sql::SCHEMA.into_iter().chain(holds::SCHEMA) {
            sqlx_core::query::query(statement).execute(&mut server.admin).await?;
        }
        Ok(server)
    }

    fn add_standby(&mut self, programs: &Programs, holdfast: &Path, dir: &Path, name: &str) -> Outcome<()> {
        let data = dir.join(name);
        programs.copy(&data, self.port, &self.password, name)?;
        let [port] = free_ports()?;
        let log = dir.with_extension(format!("{name}.log"));
        self.standbys.push(programs.serve(holdfast, &data, port, &["hot_standby=off".into()], &log)?);
        Ok(())
    }

    /// Waits until every standby follows this server and counts for its commits.
    async fn wait_for_standbys(&mut self) -> Outcome<()> {
        if self.standbys.is_empty() {
            return Ok(());
        }
        let started = Instant::now();
        loop {
            let row = sql::standbys().fetch_one(&mut self.admin).await?;
            let ready = usize::try_from(row.try_get::<i64, _>(0)?)?;
            if ready == self.standbys.len() {
                return Ok(());
            }
            if let Some(words) = self.standbys.iter_mut().find_map(Guarded::exit_log) {
                return Err(format!("a standby of PostgreSQL has ended: {words}").into());
            }
            if started.elapsed() > START_TIMEOUT {
                return Err(format!("{ready} of PostgreSQL's {} standbys follow it", self.standbys.len()).into());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    pub fn processes(&self) -> Vec<u32> {
        self.standbys.iter().chain([&self.process]).map(Guarded::pid).collect()
    }

    /// Returns the first of `count` new ids.
    async fn reserve_ids(&mut self, count: i64) -> Outcome<i64> {
        // With one standby less, the turn would show another system.
        self.wait_for_standbys().await?;
        let first = self.tickets + 1;
        self.tickets += count;
        Ok(first)
    }

    /// Puts new tickets on sale, and returns the id of the first.
    async fn put_on_sale(&mut self, count: usize) -> Outcome<i64> {
        let first = self.reserve_ids(count as i64).await?;
        sql::put_on_sale(first, count as i64).execute(&mut self.admin).await?;
        Ok(first)
    }

    /// Prepares the tickets of a turn, and returns the id of the first. That is also the id of their show.
    pub async fn prepare(&mut self, turn: &Turn) -> Outcome<i64> {
        let count = turn.work.tickets(turn.pieces);
        let first = match turn.work {
            // Standing tickets have no rows; the ids are those of the counters.
            Work::Hold | Work::Standing => self.reserve_ids(hall::COUNTERS).await?,
            _ => self.put_on_sale(count).await?,
        };
        for statement in hall::prepare(turn.work, first, count as i64) {
            statement.execute(&mut self.admin).await?;
        }
        Ok(first)
    }

    pub async fn orders(&mut self) -> Outcome<u64> {
        let row = sql::orders().fetch_one(&mut self.admin).await?;
        Ok(u64::try_from(row.try_get::<i64, _>(0)?)?)
    }

    /// Does one turn without HTTP.
    pub async fn turn(&mut self, turn: &Turn) -> Outcome<Measured> {
        let tickets = turn.work.tickets(turn.pieces);
        let first = self.prepare(turn).await?;
        let buyers = turn.work.buyers(turn.pieces, turn.clients);
        let mut clients = Vec::with_capacity(turn.clients);
        for _ in 0..turn.clients {
            let connection = PgConnection::connect_with(&self.options).await?;
            clients.push(Direct { connection, work: turn.work, first, tickets, buyers });
        }
        drive(clients, turn, &self.processes()).await
    }
}

/// One client with its connection.
struct Direct {
    connection: PgConnection,
    work: Work,
    /// The first of the turn's tickets.
    first: i64,
    tickets: usize,
    buyers: usize,
}

impl Client for Direct {
    async fn work(&mut self, piece: usize) -> Outcome<Response> {
        let ticket = self.first + (piece % self.tickets) as i64;
        match self.work {
            Work::Lock | Work::HalfRate | Work::Hot => {
                Ok(if self.lock(ticket, piece).await?.is_some() { Response::Done } else { Response::Rejected })
            }
            Work::Standing | Work::Adjacent => {
                let buyer = buyer(piece, self.buyers) as i64;
                let order = hall::lock(&mut self.connection, self.work == Work::Adjacent, self.first, buyer).await?;
                Ok(if order.is_some() { Response::Done } else { Response::Rejected })
            }
            Work::Hold => {
                let [hold_key, confirm_key] = hold_keys();
                let held = holds::hold(&mut self.connection, self.first, piece as i64, &hold_key).await?;
                let Some(order) = held else { return Ok(Response::Rejected) };
                let confirmed = holds::confirm(order.try_get(0)?, confirm_key);
                let confirmed = confirmed.fetch_optional(&mut self.connection).await?;
                Ok(if confirmed.is_some() { Response::Done } else { Response::Failed("not confirmed".into()) })
            }
            Work::Ticket => self.look(ticket).await,
            Work::Page => {
                let rows = sql::page().fetch_all(&mut self.connection).await?;
                Ok(if rows.is_empty() { Response::Failed("an empty page".into()) } else { Response::Done })
            }
            Work::Purchase => {
                self.look(ticket).await?;
                let Some(order) = self.lock(ticket, piece).await? else { return Ok(Response::Rejected) };
                let paid = sql::pay(order, "tok_visa".into()).fetch_optional(&mut self.connection).await?;
                Ok(if paid.is_some() { Response::Done } else { Response::Failed("not paid".into()) })
            }
            Work::Nothing => Err("a database has no request that does nothing".into()),
        }
    }
}

impl Direct {
    async fn lock(&mut self, ticket: i64, piece: usize) -> Outcome<Option<i64>> {
        let buyer = buyer(piece, self.buyers) as i64;
        let row = sql::lock(ticket, buyer).fetch_optional(&mut self.connection).await?;
        Ok(row.map(|row| row.try_get(0)).transpose()?)
    }

    async fn look(&mut self, ticket: i64) -> Outcome<Response> {
        let row = sql::ticket(ticket).fetch_optional(&mut self.connection).await?;
        Ok(if row.is_some() { Response::Done } else { Response::Failed("no such ticket".into()) })
    }
}

/// Returns the settings with which a commit waits until any one of the standbys has it on its disk.
fn replication(standbys: &[&str]) -> Vec<String> {
    if standbys.is_empty() {
        return vec!["wal_level=minimal".into(), "max_wal_senders=0".into()];
    }
    let names = format!("synchronous_standby_names=ANY 1 ({})", standbys.join(", "));
    // The slower standby finds the log that it still needs.
    vec![names, "wal_keep_size=1GB".into()]
}

/// Connects to a server that is starting.
async fn connect(options: &PgConnectOptions, process: &mut Guarded) -> Outcome<PgConnection> {
    let started = Instant::now();
    loop {
        let error = match PgConnection::connect_with(options).await {
            Ok(connection) => return Ok(connection),
            Err(error) => error,
        };
        if let Some(words) = process.exit_log() {
            return Err(format!("PostgreSQL has ended: {words}").into());
        }
        if started.elapsed() > START_TIMEOUT {
            return Err(format!("PostgreSQL does not let anybody in: {error}").into());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_commit_waits_for_one_of_two_standbys() {
        assert_eq!(replication(&STANDBYS)[0], "synchronous_standby_names=ANY 1 (one, two)");
        assert!(!replication(&[]).concat().contains("standby"), "a single server waits for nobody");
    }
}
