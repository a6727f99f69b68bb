//! The service that a team would write instead: axum and sqlx before PostgreSQL, and nothing else.
//!
//! It knows no accounts: the request names the buyer. Only holds have events and idempotency keys. It serves one
//! process.

use std::net::SocketAddr;

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use clap::Args;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use serde::{Deserialize, Serialize};
use sqlx_core::connection::ConnectOptions;
use sqlx_core::error::Error;
use sqlx_core::row::Row;
use sqlx_postgres::{PgConnectOptions, PgPool, PgPoolOptions, PgRow, PgSslMode};
use tokio::net::TcpListener;

use super::{hall, holds, sql};
use crate::Outcome;
use crate::work::LOCK_S;

/// The variable with the password, which no list of processes shows.
pub const PASSWORD: &str = "BENCH_PASSWORD";
/// Connections to PostgreSQL. More let it gather more commits into one write, until they only take CPU time.
const POOL: u32 = 32;

/// The service itself
#[derive(Debug, Args)]
pub struct ServiceArgs {
    #[arg(long, value_name = "ADDR")]
    listen: SocketAddr,
    #[arg(long, value_name = "PORT")]
    database_port: u16,
    #[arg(long, env = PASSWORD, hide_env_values = true, value_name = "PASSWORD")]
    password: String,
}

#[derive(Deserialize)]
struct Wanted {
    ticket: i64,
    buyer: i64,
}

#[derive(Deserialize)]
struct Party {
    show: i64,
    buyer: i64,
    seated: bool,
}

#[derive(Deserialize)]
struct Payment {
    order: i64,
    token: String,
}

#[derive(Deserialize)]
struct Hold {
    show: i64,
    buyer: i64,
    key: String,
}

#[derive(Deserialize)]
struct Confirmation {
    order: i64,
    key: String,
}

#[derive(Serialize)]
struct Created {
    id: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_in_s: Option<i64>,
}

#[derive(Serialize)]
struct Ticket {
    id: i64,
    title: String,
    price: i64,
    taken: bool,
}

impl Ticket {
    fn read(row: &PgRow) -> Result<Ticket, Error> {
        Ok(Ticket { id: row.try_get(0)?, title: row.try_get(1)?, price: row.try_get(2)?, taken: row.try_get(3)? })
    }
}

pub async fn run(args: ServiceArgs) -> Outcome<()> {
    let options = PgConnectOptions::new_without_pgpass()
        .host("127.0.0.1")
        .port(args.database_port)
        .username("postgres")
        .password(&args.password)
        .database("postgres")
        .ssl_mode(PgSslMode::Disable)
        .disable_statement_logging();
    // A ping before each use of a connection would double the round trips.
    let pool = PgPoolOptions::new().min_connections(POOL).max_connections(POOL).test_before_acquire(false);
    let pool = pool.connect_with(options).await?;
    let router = Router::new()
        .route("/livez", get(|| async { "ok" }))
        .route("/tickets", get(page))
        .route("/tickets/{id}", get(ticket))
        .route("/orders", post(lock))
        .route("/best", post(best))
        .route("/holds", post(hold))
        .route("/confirmations", post(confirm))
        .route("/payments", post(pay))
        .with_state(pool);
    let listener = TcpListener::bind(args.listen).await?;
    loop {
        let (stream, _) = listener.accept().await?;
        stream.set_nodelay(true)?;
        let service = TowerToHyperService::new(router.clone());
        tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
    }
}

fn broken(_: Error) -> StatusCode {
    StatusCode::INTERNAL_SERVER_ERROR
}

/// Responds with the id that a statement returned; 409 if it returned none.
fn created(row: Option<PgRow>, expires_in_s: Option<i64>) -> Result<(StatusCode, Json<Created>), StatusCode> {
    let row = row.ok_or(StatusCode::CONFLICT)?;
    Ok((StatusCode::CREATED, Json(Created { id: row.try_get(0).map_err(broken)?, expires_in_s })))
}

async fn lock(
    State(pool): State<PgPool>,
    Json(wanted): Json<Wanted>,
) -> Result<(StatusCode, Json<Created>), StatusCode> {
    let row = sql::lock(wanted.ticket, wanted.buyer).fetch_optional(&pool).await.map_err(broken)?;
    created(row, Some(LOCK_S))
}

async fn best(State(pool): State<PgPool>, Json(party): Json<Party>) -> Result<(StatusCode, Json<Created>), StatusCode> {
    let mut connection = pool.acquire().await.map_err(broken)?;
    let row = hall::lock(&mut connection, party.seated, party.show, party.buyer).await.map_err(broken)?;
    created(row, Some(LOCK_S))
}

async fn hold(State(pool): State<PgPool>, Json(hold): Json<Hold>) -> Result<(StatusCode, Json<Created>), StatusCode> {
    let mut connection = pool.acquire().await.map_err(broken)?;
    let row = holds::hold(&mut connection, hold.show, hold.buyer, &hold.key).await.map_err(broken)?;
    created(row, Some(LOCK_S))
}

async fn confirm(
    State(pool): State<PgPool>,
    Json(confirmation): Json<Confirmation>,
) -> Result<(StatusCode, Json<Created>), StatusCode> {
    let row = holds::confirm(confirmation.order, confirmation.key).fetch_optional(&pool).await.map_err(broken)?;
    created(row, None)
}

async fn pay(
    State(pool): State<PgPool>,
    Json(payment): Json<Payment>,
) -> Result<(StatusCode, Json<Created>), StatusCode> {
    let row = sql::pay(payment.order, payment.token).fetch_optional(&pool).await.map_err(broken)?;
    created(row, None)
}

async fn ticket(State(pool): State<PgPool>, Path(id): Path<i64>) -> Result<Json<Ticket>, StatusCode> {
    let row = sql::ticket(id).fetch_optional(&pool).await.map_err(broken)?;
    Ok(Json(Ticket::read(&row.ok_or(StatusCode::NOT_FOUND)?).map_err(broken)?))
}

async fn page(State(pool): State<PgPool>) -> Result<Json<Vec<Ticket>>, StatusCode> {
    let rows = sql::page().fetch_all(&pool).await.map_err(broken)?;
    Ok(Json(rows.iter().map(Ticket::read).collect::<Result<_, _>>().map_err(broken)?))
}
