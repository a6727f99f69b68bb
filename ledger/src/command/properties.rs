//! What the cluster has to know about a command, apart from its rules. `table.rs` has the values.

use crate::entities::{AuditAction, AuditSubject};
use crate::id::{OrderId, PaymentId, ShowId, TicketId, UserId};
use crate::version::Version;

/// The properties of one command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Properties {
    /// The lowest cluster version that accepts the command. Older nodes cannot decode it.
    pub needs: Version,
    /// Whether the command begins something new for a user or seller. An overloaded node sheds such commands first, so
    /// that buyers who hold a lock can still pay for it or release it.
    pub begins: bool,
    /// The entity that the command changes, for conditional requests.
    pub target: Target,
    /// What the audit records of the command; `None` if it records nothing.
    pub(crate) audit: Option<(AuditAction, AuditedEntity)>,
}

/// The entity whose version a caller may make a condition of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    Ticket(TicketId),
    Order(OrderId),
    Payment(PaymentId),
    User(UserId),
    Show(ShowId),
    /// The account of the user who sends the command.
    Caller,
    /// The command carries the expected version, and the ledger compares it.
    Checked,
    /// A new entity, or one without a version.
    Untagged,
}

/// Where the audit finds the subject of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum AuditedEntity {
    Named(AuditSubject),
    /// The user who sent the command.
    Caller,
    /// The webhook, order or show that the reply names.
    InReply,
}

impl Properties {
    /// Returns the properties of a command that begins nothing, changes no tagged entity and is not audited.
    pub(super) fn of_version(needs: Version) -> Properties {
        Properties { needs, begins: false, target: Target::Untagged, audit: None }
    }

    pub(super) fn begins(self) -> Properties {
        Properties { begins: true, ..self }
    }

    pub(super) fn changes(self, target: Target) -> Properties {
        Properties { target, ..self }
    }

    /// Audits the command, with the entity that it changes as the subject.
    pub(super) fn audited(self, action: AuditAction) -> Properties {
        let entity = match self.target {
            Target::Ticket(ticket) => AuditedEntity::Named(AuditSubject::Ticket(ticket)),
            Target::Order(order) => AuditedEntity::Named(AuditSubject::Order(order)),
            Target::User(user) => AuditedEntity::Named(AuditSubject::User(user)),
            Target::Show(show) => AuditedEntity::Named(AuditSubject::Show(show)),
            Target::Caller => AuditedEntity::Caller,
            Target::Payment(_) | Target::Checked | Target::Untagged => panic!("the row of {action:?} names no subject"),
        };
        Properties { audit: Some((action, entity)), ..self }
    }

    pub(super) fn audited_as(self, action: AuditAction, subject: AuditSubject) -> Properties {
        Properties { audit: Some((action, AuditedEntity::Named(subject))), ..self }
    }

    pub(super) fn audited_by_reply(self, action: AuditAction) -> Properties {
        Properties { audit: Some((action, AuditedEntity::InReply)), ..self }
    }
}
