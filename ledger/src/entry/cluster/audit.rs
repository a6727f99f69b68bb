//! The audit: a record of operators' actions that reveals later changes.
//!
//! Each operator's command that changed something adds a row: operator, time, action and subject. Each row contains its
//! own SHA-256 and that of the row before it. So no row can be changed or removed without a change of all later rows,
//! up to the hash in the meta row. The oldest rows beyond `audit_rows_max` are dropped. The hash of the last dropped
//! row remains as the anchor of the chain.
//!
//! The changes that staff make for an organiser are recorded too, under the account of the person who acted.
//!
//! The audit contains ids and no names, and outlives the names.

use sha2::{Digest, Sha256};

use crate::command::{AuditedEntity, Command, Scanner};
use crate::entities::{AuditAction, AuditActor, AuditRow, AuditSubject};
use crate::entry::{Caller, Entry};
use crate::id::ShowId;
use crate::outcome::{Reply, Settled};
use crate::storage::codec;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// The maximum number of old rows that are dropped with each new one. It is above 1, so that the audit shrinks after
/// its bound was lowered.
const AUDIT_DROPS_MAX: u64 = 8;

/// Returns the hash of a row: of its number and its content, except for the hash itself.
pub(crate) fn row_digest(seq: u64, row: &AuditRow) -> [u8; 32] {
    let content = (seq, row.index, row.time_ms, row.actor, row.action, &row.subject, row.previous_hash);
    Sha256::digest(codec::encode(&content)).into()
}

impl<S: Write> Entry<'_, S> {
    /// Adds a row to the audit, if an operator's command has changed something. `before_minor` is the command's
    /// [`Entry::audited_sum`].
    pub fn audit(
        &mut self,
        caller: &Caller,
        command: &Command,
        settled: &Settled,
        before_minor: u64,
    ) -> Result<(), StoreError> {
        let by_staff = std::mem::take(&mut self.acts_as_staff);
        let Ok((reply, _)) = settled.as_ref().map(Reply::split_kept) else { return Ok(()) };
        if *reply == Reply::Unchanged || self.is_ordinary_use(caller, command, by_staff)? {
            return Ok(());
        }
        let changed_show = match reply {
            Reply::Show { show, .. } if by_staff => Some(*show),
            Reply::Category { category, .. } if by_staff => self.category(*category)?.map(|category| category.show),
            _ => None,
        };
        let of_staff = changed_show.map(|show| (AuditAction::ChangeShow, AuditSubject::Show(show)));
        let Some((action, subject)) = audited(caller, command, reply).or(of_staff) else { return Ok(()) };
        let actor = match caller {
            Caller::User { id, .. } => AuditActor::User(*id),
            Caller::Service(service) => AuditActor::Service(*service),
            Caller::System | Caller::Anonymous => match command {
                Command::NoteOperation { certificate: Some(shown), .. }
                | Command::RaiseVersion { certificate: Some(shown), .. } => AuditActor::Certificate(*shown),
                _ => AuditActor::Cluster,
            },
        };
        let actor = match command {
            Command::UndoAdmission { scanner: Scanner::Gate(gate), .. } => AuditActor::Gate(*gate),
            _ => actor,
        };
        let action = self.with_values(action, &subject, before_minor)?;
        self.add_audit_row(actor, action, subject)
    }

    /// Adds a row about a show, for a command that has several effects or changes several shows.
    pub fn audit_show(&mut self, caller: &Caller, action: AuditAction, show: ShowId) -> Result<(), StoreError> {
        let actor = caller.user().map_or(AuditActor::Cluster, AuditActor::User);
        self.add_audit_row(actor, action, AuditSubject::Show(show))
    }

    fn add_audit_row(
        &mut self,
        actor: AuditActor,
        action: AuditAction,
        subject: AuditSubject,
    ) -> Result<(), StoreError> {
        let meta = &mut self.state.meta;
        meta.audit_seq += 1;
        let (seq, previous_hash) = (meta.audit_seq, meta.audit_hash);
        let (index, time_ms) = (meta.index, meta.now_ms);
        let row = AuditRow { index, time_ms, actor, action, subject, previous_hash, hash: [0; 32] };
        let row = AuditRow { hash: row_digest(seq, &row), ..row };
        self.meta().audit_hash = row.hash;
        self.state.insert(Table::Audit, &seq.to_be_bytes(), &row)?;
        self.trim_audit()
    }

    /// Returns whether `caller` does not act as an operator with a command that operators can send too.
    fn is_ordinary_use(&mut self, caller: &Caller, command: &Command, by_staff: bool) -> Result<bool, StoreError> {
        Ok(match command {
            Command::AdmitTicket { .. } | Command::AdmitIssue { .. } if by_staff => true,
            // Sellers let in the holders of their own tickets, and decide about their refunds.
            Command::AdmitTicket { ticket, .. } => caller.user() == Ok(self.ticket_required(*ticket)?.seller),
            Command::AdmitIssue { scanner: Scanner::Gate(_), .. } => true,
            Command::AdmitIssue { code, .. } => caller.user() == Ok(self.ticket_required(code.ticket)?.seller),
            Command::AnswerRefundRequest { .. } => caller.operator().is_err() && !by_staff,
            Command::EraseUser { user } => caller.user() == Ok(*user),
            // Nodes and the payments service send these by themselves.
            Command::SetDeployment { .. } | Command::SettleLostCharge { .. } => caller.user().is_err(),
            Command::RetryCapture { .. } => matches!(caller, Caller::Service(_)),
            _ => false,
        })
    }

    fn trim_audit(&mut self) -> Result<(), StoreError> {
        let meta = &self.state.meta;
        let excess = (meta.audit_seq - meta.audit_dropped).saturating_sub(meta.policy.audit_rows_max);
        for _ in 0..excess.min(AUDIT_DROPS_MAX) {
            let key = (self.state.meta.audit_dropped + 1).to_be_bytes();
            let row: AuditRow = self.state.row_required(Table::Audit, &key)?;
            self.state.remove(Table::Audit, &key)?;
            self.meta().audit_dropped += 1;
            self.meta().audit_anchor = row.hash;
        }
        Ok(())
    }
}

/// Returns the audit's name of a command and its subject; `None` if the audit does not record the command.
fn audited(caller: &Caller, command: &Command, reply: &Reply) -> Option<(AuditAction, AuditSubject)> {
    let (action, entity) = command.properties().audit?;
    let subject = match (entity, reply) {
        (AuditedEntity::Named(subject), _) => subject,
        (AuditedEntity::Caller, _) => AuditSubject::User(caller.user().ok()?),
        (AuditedEntity::InReply, Reply::Webhook { webhook }) => AuditSubject::Webhook(*webhook),
        (AuditedEntity::InReply, Reply::Payment { order, .. }) => AuditSubject::Order(*order),
        (AuditedEntity::InReply, Reply::ShowJob { show, .. }) => AuditSubject::Show(*show),
        (AuditedEntity::InReply, Reply::Organiser { organiser: user } | Reply::Request { user, .. }) => {
            AuditSubject::User(*user)
        }
        (AuditedEntity::InReply, _) => return None,
    };
    Some((action, subject))
}
