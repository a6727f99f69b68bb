//! Runs stories: golden transcripts of commands to the ledger and its outcomes.
//!
//! A story is a text file whose name is a sentence. Each line is a command, as a person would write it on paper. The
//! ledger's decision and then its events are below the `---`. The prefix names the caller:
//!
//! ```text
//! alice: sell "Row 1, seat 2" price=20.00
//! bob: order t1 price=20.00
//! ---
//! alice: ok t1 v0
//! alice:   ticket:created t1 v0 20.00 USD free
//! bob: ok o1 v0
//! …
//! ```
//!
//! The name of a signed-up user is the prefix with which they signed up. `payments:` and `notifications:` are the
//! services, and `nobody:` is a caller who is not signed in. Without a prefix the cluster itself is the caller.
//! `bob_for_ann:` names an organiser, `bob_in_de:` a language, and `gus_as_buyer1:` is a guest's session for one of their companions.
//! Tickets, orders and payments are called `t1`, `o1`, `p1` … in the order of their creation. Places in line are called
//! `l1`, requests for mails `r1`, webhooks `w1`, shows `s1` and categories `c1`.
//! `missing` is an id that does not exist. [`command`] is the manual
//! of the commands.
//!
//! A story runs at the newest cluster version, unless its first line names another, such as `(version 8)`. A story
//! about an upgrade then goes on to `(version newest)`, so that the newest rules meet its old rows.
//!
//! Time: `at "12:00:00"` sets the leader's clock, forwards or back, and `advance 15m` moves it. Each entry has its
//! time. `show`, `id`, `history`, `available`, `search`, `open_payments`, `troubled`, `outbox`, `audit`, `now` and
//! `hash` (of the state) print the state. `restart` opens the ledger again on its store. Commands between `begin` and
//! `commit` are in one entry.
//!
//! The runner checks the invariants after every entry and at the end. It is generic over the store and depends only on
//! the ledger and goldenscript, so the stories also run on the replicated store. Regenerate them with
//! `UPDATE_GOLDENFILES=1`.

mod arguments;
mod bank_transfers;
mod box_office;
mod branding;
mod checkout;
mod command;
mod deployment;
mod describe;
mod discounts;
mod door;
mod edits;
mod imports;
mod journal;
mod listings;
mod names;
mod organisers;
mod payouts;
mod prices;
mod productions;
mod receipts;
mod refunds;
mod rooms;
mod seasons;
mod seat_maps;
mod show_views;
mod shows;
mod transfers;

use std::error::Error;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use holdfast_ledger::command::{Actor, Batch, Command, IdempotencyKey, Service, Submitted};
use holdfast_ledger::entities::{KeyHolder, Language, SignedIn, User};
use holdfast_ledger::event::{Event, EventType};
use holdfast_ledger::id::{Id, UserId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::outcome::{Applied, Outcome, Reply};
use holdfast_ledger::query::{self, TicketFilter};
use holdfast_ledger::state::State;
use holdfast_ledger::storage::codec;
use holdfast_ledger::storage::forms::Versioned;
use holdfast_ledger::storage::store::{Order, Read, StoreError, Write};
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Versions;

use arguments::{Arguments, clock, duration};
use command::StoryLine;
use names::Names;

/// Midnight of 1 January 2026, UTC. Every story begins on this day, at noon.
pub const DAY_MS: u64 = 1_767_225_600_000;
const NOON_MS: u64 = DAY_MS + 12 * 3_600_000;

type Fallible<T> = Result<T, Box<dyn Error>>;

/// Returns the stored events with numbers above `seq`.
pub fn events_after<S: Read>(state: &State<S>, mut seq: u64) -> Result<Vec<Event>, StoreError> {
    let mut events = Vec::new();
    loop {
        let page = query::events(state, seq, PAGE_ROWS_MAX)?.events;
        let Some(last) = page.last() else { return Ok(events) };
        seq = last.seq;
        events.extend(page);
    }
}

/// Returns the story files of `folder`, in the order of their names.
pub fn stories(directory: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut files: Vec<PathBuf> =
        std::fs::read_dir(directory)?.map(|file| Ok(file?.path())).collect::<std::io::Result<_>>()?;
    files.retain(|path| path.extension().is_some_and(|extension| extension == "txt"));
    files.sort();
    Ok(files)
}

/// Runs the story at `path` on `store`. Returns the finished story, or the difference from the file.
pub fn replay<S: Write>(path: &Path, store: S) -> Result<Story<S>, String> {
    let written = std::fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
    let mut story = Story::new(store);
    let told = goldenscript::generate(&mut story, &written).map_err(|error| format!("{}: {error}", path.display()))?;
    let differs = written.lines().zip(told.lines()).position(|(written, told)| written != told);
    let differs = differs.or_else(|| (written != told).then(|| written.lines().count().min(told.lines().count())));
    differs.map_or(Ok(story), |line| {
        let at = |text: &str| text.lines().nth(line).unwrap_or("(the end)").to_string();
        Err(format!("{}:{}: expected {:?}, got {:?}", path.display(), line + 1, at(&written), at(&told)))
    })
}

/// A running story.
pub struct Story<S: Write> {
    /// `None` only while [`Story::restart`] moves the store.
    state: Option<State<S>>,
    /// The leader's wall clock, in milliseconds since the Unix epoch.
    clock_ms: u64,
    names: Names,
    /// Lines that wait for `commit`, with their callers.
    entry: Option<Vec<(StoryLine, Option<String>)>>,
    /// Whether a line has run, and so has decided the first version.
    has_begun: bool,
    /// The entries so far, each with its results and the state's hash after it.
    pub log: Vec<(Batch, Applied, u128)>,
}

impl<S: Write> Story<S> {
    /// Begins a story with the content of `store`, which is normally empty.
    pub fn new(store: S) -> Story<S> {
        let state = State::open(store).expect("a store that opens");
        Story {
            state: Some(state),
            clock_ms: NOON_MS,
            names: Names::default(),
            entry: None,
            has_begun: false,
            log: Vec::new(),
        }
    }

    pub fn state(&self) -> &State<S> {
        self.state.as_ref().expect("there is a state between commands")
    }

    /// Returns the actor with this prefix.
    fn actor(&self, prefix: Option<&str>) -> Fallible<Actor> {
        Ok(match prefix {
            None => Actor::System,
            Some("nobody") => Actor::Anonymous,
            Some("payments") => Actor::Service(Service::Payments),
            Some("notifications") => Actor::Service(Service::Notifications),
            Some(name) if name.contains("_for_") => {
                let (user, organiser) = name.split_once("_for_").ok_or("for whom?")?;
                Actor::ForOrganiser {
                    signed_in: self.names.signed_in(user)?,
                    organiser: UserId(self.names.id(organiser)?),
                }
            }
            Some(name) if name.contains("_in_") => {
                let (caller, language) = name.split_once("_in_").ok_or("in which language?")?;
                self.actor(Some(caller))?.in_language(Language::parse(language))
            }
            Some(name) if name.contains("_as_") => {
                let (guest, companion) = name.split_once("_as_").ok_or("as whom?")?;
                Actor::User(SignedIn { user: UserId(self.names.id(companion)?), ..self.names.signed_in(guest)? })
            }
            Some(name) => match self.names.key_holder(name) {
                Some(holder) => Actor::ApiKey(holder),
                None => Actor::User(self.names.signed_in(name)?),
            },
        })
    }

    /// Applies `commands` as the next entry, at the leader's time.
    fn append(&mut self, commands: Vec<Submitted>) -> Fallible<Applied> {
        let state = self.state.as_mut().expect("there is a state between commands");
        let batch = Batch { time_ms: self.clock_ms, commands };
        let applied = state.apply(state.meta().index + 1, &batch)?;
        self.log.push((batch, applied.clone(), state.state_hash()));
        Ok(applied)
    }

    /// Proposes `lines` as one entry, and returns the ledger's outcomes and events.
    fn apply(&mut self, lines: Vec<(StoryLine, Option<String>)>) -> Fallible<String> {
        let mut commands = Vec::with_capacity(lines.len());
        for (line, who) in &lines {
            let actor = match line.command {
                Command::SignUp { .. }
                | Command::SignIn { .. }
                | Command::UnwatchByLink { .. }
                | Command::BeginGuest { .. }
                | Command::ResumeGuest { .. } => Actor::Anonymous,
                Command::EnterRoom { .. } if line.name.starts_with("enter_as_guest") => Actor::Anonymous,
                _ => self.actor(who.as_deref())?,
            };
            let idempotency = line.key.as_ref().map(|(key, request)| IdempotencyKey {
                key: key.clone(),
                request_hash: request.unwrap_or_else(|| hash(&codec::encode(&line.command))),
            });
            commands.push(Submitted { actor, idempotency, command: line.command.clone() });
        }
        let seq = self.state().meta().event_seq;
        let applied = self.append(commands)?;
        for ((line, who), outcome) in lines.iter().zip(&applied.outcomes) {
            self.name(line, who.as_deref(), outcome)?;
        }
        self.name_by_events(seq)?;
        let mut told = String::new();
        for ((line, _), outcome) in lines.iter().zip(&applied.outcomes) {
            let many = if lines.len() > 1 { format!("{}: ", line.name) } else { String::new() };
            writeln!(told, "{many}{}", self.names.outcome(outcome))?;
        }
        for event in events_after(self.state(), seq)? {
            writeln!(told, "  {}", self.names.event(&event))?;
        }
        self.check()?;
        Ok(told)
    }

    /// Names the new entity in an outcome.
    fn name(&mut self, line: &StoryLine, who: Option<&str>, outcome: &Outcome) -> Fallible<()> {
        match &outcome.settled {
            Ok(Reply::SignedIn { user, session, epoch }) => {
                let who = who.ok_or("who signs in? prefix the line with a name")?;
                let signed_in = SignedIn { user: *user, session: *session, epoch: *epoch };
                let is_new = match line.command {
                    Command::EnterRoom { .. } => self.names.of(user.0) == user.0.to_string(),
                    _ => matches!(line.command, Command::SignUp { .. } | Command::BeginGuest { .. }),
                };
                self.names.sign_in(who, signed_in, is_new);
            }
            Ok(Reply::Ticket { ticket, .. }) => self.names.number("t", ticket.0),
            Ok(Reply::Tickets(tickets)) => {
                tickets.iter().flatten().for_each(|(ticket, _)| self.names.number("t", ticket.0));
            }
            Ok(Reply::Order { order, .. }) => self.names.number("o", order.0),
            Ok(Reply::Payment { payment, .. }) => self.names.number("p", payment.0),
            Ok(Reply::Request { request, .. }) => self.names.number("r", request.0),
            Ok(Reply::ApiKey { key }) => {
                self.names.number("k", key.0);
                let user = self.names.signed_in(who.ok_or("whose key?")?)?.user;
                self.names.hold_key(KeyHolder { user, key: *key });
            }
            Ok(Reply::Webhook { webhook }) => self.names.number("w", webhook.0),
            Ok(Reply::Gate { gate }) => self.names.number("g", gate.0),
            Ok(Reply::Discount { discount, .. }) => self.names.number("d", discount.0),
            Ok(Reply::Place { place, .. }) => self.names.number("l", place.0),
            Ok(Reply::Show { show, .. }) => self.names.number("s", show.0),
            Ok(Reply::Season { season, .. }) => self.names.number("season", season.0),
            Ok(Reply::Category { category, .. }) => self.names.number("c", category.0),
            _ => (),
        }
        Ok(())
    }

    /// Names the tickets, orders and open shows that the ledger has created without naming them in a reply.
    fn name_by_events(&mut self, seq: u64) -> Fallible<()> {
        for event in events_after(self.state(), seq)? {
            match event.event_type {
                EventType::TicketCreated => self.names.number("t", event.entity),
                EventType::OrderCreated => self.names.number("o", event.entity),
                // Only the box office and a second address create a user whom no line has named.
                EventType::UserCreated => self.names.number("buyer", event.entity),
                EventType::TransferOffered => self.names.number("x", event.entity),
                EventType::ResaleListed => self.names.number("y", event.entity),
                EventType::RefundRequested | EventType::RefundRecorded => self.names.number("f", event.entity),
                EventType::UserContactRequested => {
                    if let holdfast_ledger::event::EventBody::UserRequest { request, .. } = event.body {
                        self.names.number("r", request.0);
                    }
                }
                EventType::NoticeCreated => self.names.number("n", event.entity),
                _ => {}
            }
        }
        for (key, _) in self.state().store().range(Table::Shows, &[], None, Order::Ascending, usize::MAX)? {
            self.names.number("s", Id::from_bytes(key[..].try_into()?));
        }
        Ok(())
    }

    /// Checks all invariants. The error names the violations.
    fn check(&self) -> Fallible<()> {
        check_invariants(self.state()).map_err(|broken| format!("broken invariants: {broken:?}").into())
    }

    /// Stops the ledger and opens it again on its store.
    fn restart(&mut self) -> Fallible<()> {
        let state = self.state.take().expect("there is a state between commands");
        let hash = state.state_hash();
        let state = State::open(state.into_store())?;
        assert_eq!(state.state_hash(), hash, "a restart changes nothing");
        self.state = Some(state);
        Ok(())
    }

    /// Runs a command that prints a part of the state; `None` for any other command.
    fn printed(&self, name: &str, arguments: &mut Arguments) -> Fallible<Option<String>> {
        Ok(Some(match name {
            "show" => {
                let mut told = String::new();
                while let Some(name) = arguments.next_pos() {
                    writeln!(told, "{}", self.names.show(self.state().store(), name)?)?;
                }
                told
            }
            "id" => {
                let mut told = String::new();
                while let Some(name) = arguments.next_pos() {
                    writeln!(told, "{name} {}", self.names.id(name)?)?;
                }
                told
            }
            "code" => self.code(arguments)?,
            "barcode" | "of_file" | "files" | "kept_sold" | "at_seat" | "own_logo_of" => {
                self.printed_import(name, arguments)?
            }
            "resale_offers" => self.resale_offers(arguments)?,
            "hash" => format!("{:032x}", self.state().state_hash()),
            "history" => self.names.history(self.state(), arguments.next_pos().ok_or("of what?")?)?,
            "search" => {
                let search = Some(arguments.next_pos().ok_or("for what?")?.to_string());
                let filter = TicketFilter { search, ..TicketFilter::default() };
                let found = query::tickets_available(self.state(), &filter, None, 100)?;
                let names: Vec<String> = found.rows.iter().map(|(id, _)| self.names.of(id.0)).collect();
                if names.is_empty() { "none".into() } else { names.join(" ") }
            }
            "outbox" => {
                let meta = self.state().meta();
                format!("events {} to {}, {} acknowledged", meta.outbox_first, meta.event_seq, meta.outbox_acked)
            }
            "available" => self.names.available(self.state().store())?,
            "troubled" => self.names.troubled(self.state().store())?,
            "open_payments" => self.names.open_payments(self.state().store())?,
            "audit" => self.names.audit(self.state().store())?,
            "refunds" | "takings" | "refund_sums" | "requests" | "account" => {
                self.printed_about_refunds(name, arguments)?
            }
            "offered" | "answers" | "answer_counts" => self.printed_checkout(name, arguments)?,
            "listing" | "merge_effect" | "similar" => self.printed_listings(name, arguments)?,
            "season_map" | "holders" | "renewals" | "cards" => self.printed_season(name, arguments)?,
            "staff" => self.printed_staff(arguments)?,
            "bookings" => self.printed_bookings(arguments)?,
            "receipts" => self.printed_receipts(arguments)?,
            "owed" => self.printed_owed()?,
            "balance" => self.printed_balance(arguments)?,
            "statement" => self.printed_statement(arguments)?,
            "journal" => self.printed_journal(arguments)?,
            "refunds_held" => self.printed_held()?,
            "lost" => self.printed_lost(arguments)?,
            "prices" => self.printed_prices(arguments)?,
            "slots" => self.printed_slots(arguments)?,
            "uses" | "discounted" => self.printed_discounts(name, arguments)?,
            "customer" => self.printed_customer(arguments)?,
            "stored" => self.printed_stored(arguments)?,
            "find_orders" | "find_external" | "tills" | "repayments" => self.printed_box_office(name, arguments)?,
            "pay_to" | "find_transfers" => self.printed_bank_transfers(name, arguments)?,
            "door" => self.printed_door(arguments)?,
            "guests" => self.printed_guests(arguments)?,
            "room" => self.printed_room(arguments)?,
            "room_ceiling" => self.printed_ceiling()?,
            "rank" => self.printed_rank(arguments)?,
            "now" => describe::time(self.state().meta().now_ms),
            _ => return self.printed_about_shows(name, arguments),
        }))
    }

    /// Returns the epoch that a password check would find now.
    fn epoch(&self, user: UserId) -> Fallible<u32> {
        let row = self.state().store().get(Table::Users, user.as_bytes())?.ok_or("no such user")?;
        Ok(User::read(&row)?.epoch)
    }
}

impl<S: Write> goldenscript::Runner for Story<S> {
    type Command = goldenscript::Command;

    fn run(&mut self, line: &goldenscript::Command, context: &goldenscript::Context) -> Fallible<String> {
        if !std::mem::replace(&mut self.has_begun, true) {
            if line.name != "version" {
                let command = Command::RaiseVersion { to: Versions::SHIPPED.max, certificate: None };
                self.append(vec![Submitted { actor: Actor::System, idempotency: None, command }])?;
            } else if line.consume_args().next_pos() == Some("1") {
                // An empty ledger has this version already.
                return Ok(String::new());
            }
        }
        let mut arguments = line.consume_args();
        if let Some(told) = self.printed(&line.name, &mut arguments)? {
            arguments.reject_next()?;
            return Ok(told);
        }
        let told = match line.name.as_str() {
            "at" => {
                self.clock_ms = DAY_MS + clock(arguments.next_pos().ok_or("when?")?)?;
                String::new()
            }
            "beat" => self.beat(&mut arguments)?,
            "advance" => {
                self.clock_ms += duration(arguments.next_pos().ok_or("how long?")?)?;
                String::new()
            }
            "restart" => {
                self.restart()?;
                "the same state".into()
            }
            "begin" => {
                self.entry = Some(Vec::new());
                String::new()
            }
            "commit" => {
                let lines = self.entry.take().ok_or("nothing was begun")?;
                self.apply(lines)?
            }
            _ => {
                let who = context.prefix.clone();
                let parsed = command::parse(line, who.as_deref(), self)?;
                match &mut self.entry {
                    Some(entry) => {
                        entry.push((parsed, who));
                        return Ok(String::new());
                    }
                    None => return self.apply(vec![(parsed, who)]),
                }
            }
        };
        arguments.reject_next()?;
        Ok(told)
    }

    fn end_script(&mut self) -> Fallible<()> {
        match self.entry {
            Some(_) => Err("an entry was begun and not committed".into()),
            None => self.check(),
        }
    }
}

/// Hashes by FNV-1a. Any function of the request's bytes would do.
fn hash(bytes: &[u8]) -> u128 {
    let step = |hash: u128, byte: &u8| (hash ^ u128::from(*byte)).wrapping_mul(0x0000000001000000000000000000013b);
    bytes.iter().fold(0x6c62272e07bb014262b821756295c58d, step)
}
