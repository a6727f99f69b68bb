//! The requests of clients, as the history records them.

use std::fmt;

use serde::Serialize;

use super::office::Office;
use super::private_sale::PrivateSale;
use super::trade::{Code, Trade};

/// A request of a client.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Request {
    SignUp {
        email: String,
    },
    SignIn {
        email: String,
    },
    /// Every requested ticket has its own seat.
    CreateTicket {
        price_minor: u64,
        seat: u64,
    },
    ListTickets,
    ReadTicket {
        ticket: String,
    },
    ChangePrice {
        ticket: String,
        price_minor: u64,
    },
    /// With the price that the buyer saw.
    PlaceOrder {
        ticket: String,
        price_minor: u64,
    },
    /// One order for several tickets, each with the price that the buyer saw.
    PlaceTogether {
        lines: Vec<(String, u64)>,
    },
    ReadOrder {
        order: String,
    },
    CancelOrder {
        order: String,
    },
    ExtendLock {
        order: String,
    },
    Pay {
        order: String,
        declined: bool,
    },
    /// Many tickets at once, on consecutive seats. Each has its own result.
    CreateTickets {
        prices_minor: Vec<u64>,
        first_seat: u64,
    },
    /// Joins the line for a ticket that another buyer has.
    JoinLine {
        ticket: String,
    },
    ReadPlace {
        ticket: String,
    },
    LeaveLine {
        ticket: String,
    },
    /// Asks for the money of an order.
    AskRefund {
        order: String,
    },
    /// Requests of the seller of loose tickets with seats.
    ListSeat {
        listing: Listing,
    },
    ListSeats {
        listings: Vec<Listing>,
    },
    MoveSeat {
        ticket: String,
        listing: Listing,
    },
    /// Requests of the organiser. `number` makes the show's name unique.
    CreateShow {
        number: u64,
        limit: u32,
        #[serde(skip_serializing_if = "Option::is_none")]
        sale_starts: Option<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        sale_ends: Option<String>,
        /// It makes the show a festival of several days, with at most this many standing tickets on each.
        #[serde(skip_serializing_if = "Option::is_none")]
        capacity: Option<u32>,
    },
    /// A standing category has a capacity.
    CreateCategory {
        show: String,
        capacity: Option<u32>,
    },
    SetCapacity {
        show: String,
        category: String,
        capacity: u32,
    },
    AddSeats {
        show: String,
        category: String,
        segments: Vec<Segment>,
    },
    PublishShow {
        show: String,
    },
    ReadShow {
        show: String,
    },
    /// Orders the best available tickets of a category, or of any.
    PlaceBest {
        show: String,
        category: Option<String>,
        quantity: u32,
    },
    JoinWaitingList {
        show: String,
        category: String,
        quantity: u32,
    },
    PrivateSale(PrivateSale),
    Room {
        show: String,
        request: RoomRequest,
    },
    BeginGuest,
    /// Turns the guest into an account.
    ClaimGuest,
    /// Requests of operators.
    ListLocks,
    ListSold,
    ReleaseLock {
        order: String,
    },
    Refund {
        order: String,
    },
    /// Admits the holder of a ticket, which names its order.
    AdmitTicket {
        ticket: String,
        order: String,
    },
    ListRequests,
    RefuseRefund {
        order: String,
    },
    Ban {
        user: String,
    },
    Unban {
        user: String,
    },
    /// A request to any other route. No check knows its meaning, and any status below 500 is possible.
    Other {
        method: &'static str,
        path: String,
        headers: Vec<(String, String)>,
        body: serde_json::Value,
    },
    #[serde(untagged)]
    Trade(Trade),
    #[serde(untagged)]
    Office(Office),
}

impl Request {
    /// Returns the tickets that the call locks, each with the price that the buyer saw.
    pub fn wants(&self) -> Vec<(&str, u64)> {
        match self {
            Request::PlaceOrder { ticket, price_minor } => vec![(ticket, *price_minor)],
            Request::PlaceTogether { lines } => lines.iter().map(|(ticket, price)| (ticket.as_str(), *price)).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns whether a successful response names the client's account.
    pub fn opens_session(&self) -> bool {
        matches!(self, Request::SignUp { .. } | Request::SignIn { .. } | Request::BeginGuest)
    }

    /// Returns the loose ticket whose seat or date the call changes, or the show whose date it does.
    pub fn moves(&self) -> Option<&str> {
        match self {
            Request::MoveSeat { ticket: id, .. }
            | Request::PrivateSale(PrivateSale::Backdate { ticket: id })
            | Request::Trade(Trade::MoveShow { show: id, .. }) => Some(id),
            _ => None,
        }
    }

    /// Returns the code that the call shows at the door.
    pub fn shown_code(&self) -> Option<Code> {
        match self {
            Request::AdmitTicket { ticket, order } => {
                Some(Code { ticket: ticket.clone(), order: order.clone(), issue: 0 })
            }
            Request::Trade(Trade::Scan { code, .. } | Trade::Admit { code }) => Some(code.clone()),
            _ => None,
        }
    }

    /// Returns the ids in the request.
    pub fn names(&self) -> Vec<&str> {
        match self {
            Request::ReadTicket { ticket: id }
            | Request::ChangePrice { ticket: id, .. }
            | Request::JoinLine { ticket: id }
            | Request::ReadPlace { ticket: id }
            | Request::LeaveLine { ticket: id }
            | Request::ReadOrder { order: id }
            | Request::CancelOrder { order: id }
            | Request::ExtendLock { order: id }
            | Request::Pay { order: id, .. }
            | Request::ReleaseLock { order: id }
            | Request::Refund { order: id }
            | Request::AskRefund { order: id }
            | Request::RefuseRefund { order: id }
            | Request::MoveSeat { ticket: id, .. }
            | Request::CreateCategory { show: id, .. }
            | Request::PublishShow { show: id }
            | Request::ReadShow { show: id }
            | Request::Room { show: id, .. }
            | Request::PlaceBest { show: id, category: None, .. }
            | Request::PrivateSale(PrivateSale::MarkSent { order: id } | PrivateSale::Backdate { ticket: id })
            | Request::Ban { user: id }
            | Request::Unban { user: id } => vec![id],
            Request::AdmitTicket { ticket, order } => vec![ticket.as_str(), order.as_str()],
            Request::AddSeats { show, category, .. }
            | Request::SetCapacity { show, category, .. }
            | Request::JoinWaitingList { show, category, .. }
            | Request::PlaceBest { show, category: Some(category), .. } => {
                vec![show.as_str(), category.as_str()]
            }
            Request::Trade(trade) => trade.names(),
            Request::Office(office) => office.names(),
            _ => self.wants().into_iter().map(|(ticket, _)| ticket).collect(),
        }
    }
}

/// A request about the waiting room of a show.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RoomRequest {
    PutRoom,
    ReadRoom,
    TakeToken,
    EnterRoom { token: String },
}

impl RoomRequest {
    /// Returns the statuses that are possible.
    pub fn statuses(&self) -> &'static [u16] {
        match self {
            RoomRequest::PutRoom => &[200],
            // A node that is behind does not know the room yet.
            RoomRequest::ReadRoom => &[200, 404],
            RoomRequest::TakeToken => &[201, 404, 409],
            RoomRequest::EnterRoom { .. } => &[201, 409],
        }
    }
}

/// The seat of a loose ticket. Its seller repeats it in the title, because events contain no other details.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Place {
    /// The number of the play, which is an open show.
    pub play: u32,
    pub seat: u32,
}

/// A loose ticket with a seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Listing {
    /// No other ticket is requested with this number.
    pub number: u64,
    pub place: Place,
}

impl Listing {
    /// Reads the title that [`Display`](fmt::Display) writes.
    pub fn from_title(title: &str) -> Option<Listing> {
        let ["listing", number, "play", play, "seat", seat] = title.split(' ').collect::<Vec<_>>()[..] else {
            return None;
        };
        let place = Place { play: play.parse().ok()?, seat: seat.parse().ok()? };
        Some(Listing { number: number.parse().ok()?, place })
    }
}

impl fmt::Display for Listing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "listing {} play {} seat {}", self.number, self.place.play, self.place.seat)
    }
}

/// Adjacent seats of a seating plan. Their number is odd, so the best one is the middle one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Segment {
    pub row: String,
    /// The labels, in physical order.
    pub seats: Vec<String>,
    /// The lowest rank is the best.
    pub rank: u32,
}
