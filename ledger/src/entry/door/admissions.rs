//! The rules that all commands at the door share: who may scan, and which scan admits a holder.

use std::cmp::Ordering;

use crate::command::Scanner;
use crate::entities::{
    Admission, AdmissionFields, DayAdmission, Door, Gate, GateFields, Holding, LastScan, Permission, Principal, Show,
    Ticket, User,
};
use crate::entry::door::guest_lists::expected_at;
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::id::{GateId, ShowId, TicketId, UserId};
use crate::limits::GATE_CHARS_MAX;
use crate::outcome::{Obstacle, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::in_one_line;
use crate::validity::Code;
use crate::version::Feature;

/// A scanner whose right to scan was checked.
pub(crate) struct Checkpoint {
    /// `None`: tickets of any show.
    show: Option<ShowId>,
    /// `None`: tickets of any seller.
    seller: Option<UserId>,
    /// The account that scans, unless it is an operator's. It also scans for those on whose staff it is.
    account: Option<Caller>,
    pub gate: Option<GateId>,
    pub name: String,
    /// When its gate was replaced. `None` unless it was.
    pub replaced_ms: Option<u64>,
    /// Those of its gate. An account has none.
    fields: GateFields,
}

impl Checkpoint {
    pub fn door(&self) -> Option<Door> {
        Some(Door { show: self.show?, seller: self.seller? })
    }
}

impl<S: Read> State<S> {
    /// Returns the seller for whom a user works in a show: its organiser, if they are on that staff. In an open show it
    /// is their workplace.
    pub(crate) fn seller_in(&self, principal: Principal, organiser: Option<UserId>) -> Result<UserId, StoreError> {
        match organiser {
            Some(organiser) if self.membership(principal.user, organiser)?.is_some() => Ok(organiser),
            Some(_) => Ok(principal.user),
            None => self.workplace(principal),
        }
    }

    /// Returns why a door does not exist. A seller has one if they organise the show, or have tickets in it.
    pub(crate) fn check_door(&self, door: Door, show: Option<&Show>) -> Result<Result<(), Refusal>, StoreError> {
        let Some(show) = show else { return Ok(Err(Refusal::ShowNotFound)) };
        let sells = match show.organiser {
            Some(organiser) => organiser == door.seller,
            None => !self.keys(Table::Lots, &keys::pair(door.show.0, door.seller.0), 1)?.is_empty(),
        };
        Ok(if sells { Ok(()) } else { Err(Refusal::NotOwner) })
    }
}

/// Checks that a gate's link works, or was replaced. It ends with its revocation, and while its seller is banned or
/// erased.
pub(crate) fn check_gate(gate: &Gate, seller: &User) -> Result<(), Refusal> {
    let is_revoked = gate.revoked_ms.is_some() && gate.tagged.successor.is_none();
    if !is_revoked && seller.in_good_standing() { Ok(()) } else { Err(Refusal::GateRevoked) }
}

/// Rejects a scan because of the admission at this time and gate.
fn second_entry(ticket: TicketId, admitted_ms: u64, gate: String) -> Decided {
    if at_work(Bug::AdmitTwice) {
        return Ok(Reply::Done);
    }
    Err(Refusal::AlreadyAdmitted { ticket, admitted_ms, gate }.into())
}

impl<S: Write> Entry<'_, S> {
    /// Returns the seller for whom the caller works in a show.
    pub fn seller_in(&mut self, caller: &Caller, show: ShowId) -> Result<UserId, Stop> {
        let (principal, organiser) = (caller.principal()?, self.show(show)?.and_then(|show| show.organiser));
        Ok(self.state.seller_in(principal, organiser)?)
    }

    /// Returns the caller's door of a show, if they may do this there.
    pub fn own_door(&mut self, caller: &Caller, show: ShowId, permission: Permission) -> Result<Door, Stop> {
        let door = Door { show, seller: self.seller_in(caller, show)? };
        self.permit(caller, door.seller, permission)?;
        let row = self.show(show)?.cloned();
        self.state.check_door(door, row.as_ref())??;
        Ok(door)
    }

    /// Checks that the caller may scan.
    pub fn checkpoint(&mut self, caller: &Caller, scanner: &Scanner) -> Result<Checkpoint, Stop> {
        let checkpoint = self.checkpoint_or_replaced(caller, scanner)?;
        if checkpoint.replaced_ms.is_some() { Err(Refusal::GateRevoked.into()) } else { Ok(checkpoint) }
    }

    /// Checks that the caller may scan, or did so with a link that has been replaced.
    pub fn checkpoint_or_replaced(&mut self, caller: &Caller, scanner: &Scanner) -> Result<Checkpoint, Stop> {
        let (show, name) = match scanner {
            Scanner::Account { show, gate } => (*show, gate),
            Scanner::Gate(id) => {
                let gate: Gate = self.state.row(Table::Gates, id.as_bytes())?.ok_or(Refusal::GateNotFound)?;
                let Door { show, seller } = gate.door;
                check_gate(&gate, &self.user_required(seller)?)?;
                return Ok(Checkpoint {
                    show: Some(show),
                    seller: Some(seller),
                    account: None,
                    gate: Some(*id),
                    name: gate.name,
                    replaced_ms: gate.revoked_ms,
                    fields: gate.tagged,
                });
            }
        };
        let seller = match show {
            Some(show) => Some(self.seller_in(caller, show)?),
            None if caller.operator().is_ok() => None,
            None => Some(caller.user()?),
        };
        Ok(Checkpoint {
            show,
            seller,
            account: seller.map(|_| *caller),
            gate: None,
            name: in_one_line(name, GATE_CHARS_MAX)?,
            replaced_ms: None,
            fields: GateFields::default(),
        })
    }

    /// Returns a ticket, if it is for this checkpoint.
    pub fn ticket_at(&mut self, checkpoint: &Checkpoint, id: TicketId) -> Result<Ticket, Stop> {
        let ticket = self.ticket(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
        if let Some(account) = &checkpoint.account {
            self.permit(account, ticket.seller, Permission::Door)?;
        } else if checkpoint.seller.is_some_and(|seller| seller != ticket.seller) {
            return Err(Refusal::NotOwner.into());
        }
        if checkpoint.show.is_some() && checkpoint.show != ticket.show {
            return Err(Refusal::OtherShow { ticket: id }.into());
        }
        Ok(ticket)
    }

    /// Admits the holder of a code, once on each [day](Show::day_at) of its show, and with an add-on only once.
    /// Replies `Unchanged` to a retry of the scan that has admitted them.
    pub fn admit(&mut self, checkpoint: &Checkpoint, code: Code, scan: Option<u64>, admitted_ms: u64) -> Decided {
        let (id, key) = (code.ticket, code.ticket.as_bytes());
        let ticket = self.ticket_at(checkpoint, id)?;
        let mut admission = self.state.admission(id)?;

        match self.last_scan(checkpoint, code, scan)? {
            Some(last) if last.is_undone => return Err(Refusal::ScanUndone.into()),
            Some(_) if admission.is_some() => return unchanged(),
            _ => self.check_code(code, &ticket)?,
        }
        if !checkpoint.fields.takes(&ticket) {
            return Err(Refusal::OtherGate { ticket: id }.into());
        }
        let keeps_days = self.has(Feature::AllAdmissions);
        let mut days = self.state.admitted_days(id, admission.as_ref().filter(|_| keeps_days))?;
        let this = DayAdmission { admitted_ms, gate: checkpoint.name.clone(), gate_id: checkpoint.gate, scan };
        if let Some((latest, show)) = admission.as_ref().zip(ticket.show).filter(|_| !ticket.is_add_on()) {
            let show = self.show_required(show)?;
            let day = show.day_at(admitted_ms);
            let on_that_day = latest.tagged.days.iter().flatten().find(|it| show.day_at(it.admitted_ms) == day);
            match on_that_day {
                Some(first) if first.is_by(checkpoint.gate, scan) => return unchanged(),
                Some(first) => return second_entry(id, first.admitted_ms, first.gate.clone()),
                None => {}
            }
            match day.cmp(&show.day_at(latest.admitted_ms)) {
                // An offline scan of an earlier day has arrived late.
                Ordering::Less if keeps_days => {
                    days.push(this);
                    self.replace_admitted_days((id, &ticket), code.order, days)?;
                    return Ok(Reply::Done);
                }
                Ordering::Less => return unchanged(),
                Ordering::Equal => {}
                Ordering::Greater => {
                    self.clear_admission(id, &ticket)?;
                    admission = None;
                }
            }
        }
        if let Some(Admission { gate, admitted_ms, .. }) = admission {
            return second_entry(id, admitted_ms, gate);
        }
        self.clear_earlier_admission(id, &ticket)?;
        let admission = if days.is_empty() {
            Admission { order: code.order, gate: this.gate, admitted_ms, tagged: AdmissionFields::default() }
        } else {
            days.push(this);
            Admission::of_days(code.order, days).expect("a day was added")
        };
        self.state.insert(Table::Admissions, key, &admission)?;
        if !Feature::Gates.enabled(self.state.meta.version) {
            return Ok(Reply::Done);
        }
        let before: Option<LastScan> = self.state.row(Table::LastScans, key)?;
        let undos = before.filter(|before| before.order == code.order).map_or(0, |before| before.undos);
        let Code { order, issue, .. } = code;
        let last = LastScan { id: scan, gate: checkpoint.gate, order, issue, is_undone: false, undos };
        self.state.put(Table::LastScans, key, &last)?;
        if let Some((door, _)) = expected_at(&ticket) {
            self.count_admission(door, (id, &ticket), 1)?;
        }
        Ok(Reply::Done)
    }

    /// Returns the last scan that admitted a ticket, if it is this one.
    pub fn last_scan(
        &self,
        checkpoint: &Checkpoint,
        code: Code,
        scan: Option<u64>,
    ) -> Result<Option<LastScan>, StoreError> {
        let last: Option<LastScan> = self.state.row(Table::LastScans, code.ticket.as_bytes())?;
        let this = (scan, checkpoint.gate, code.order, code.issue);
        Ok(last.filter(|last| scan.is_some() && (last.id, last.gate, last.order, last.issue) == this))
    }

    fn check_code(&mut self, code: Code, ticket: &Ticket) -> Result<(), Stop> {
        if ticket.is_sent_by_seller() {
            return Err(Refusal::of_ticket(code.ticket, Obstacle::SentBySeller).into());
        }
        if ticket.holding != (Holding::Sold { order: code.order }) {
            // The rejection names the order's status, so a lock that is due ends first.
            let buyer = self.order(code.order)?.ok_or(Refusal::OrderNotFound)?.user;
            self.reclaim_user(buyer)?;
        }
        Ok(self.validity(code)?.map(drop).map_err(|void| void.refusal(&code))?)
    }
}
